---
# Runs after the release of the lock, because the first backup may take hours. Preflight selects the hosts.
- name: Set up the backups
  hosts: "{{ ['horaedb_backed_up'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Install the timers
      ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: converge}
