---
# Runs after the release of the lock, so that a failed monitoring host leaves a tested cluster. Preflight selects the hosts.
- name: Set up the monitoring
  hosts: "{{ ['horaedb_monitored'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Install the exporters and update the targets
      ansible.builtin.include_role: {name: horaedb.cluster.monitoring, tasks_from: converge}
