---
# Preflight selects the hosts if the cluster uses a firewall, SELinux or HTTPS.
- name: Admit the hosts of the cluster
  hosts: "{{ ['horaedb_with_access_rules'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Admit the hosts
      block:
        - name: Apply the rules for firewall, SELinux and HTTPS
          ansible.builtin.import_role: {name: horaedb.cluster.access, tasks_from: admit}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
