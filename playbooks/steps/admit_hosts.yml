---
# Preflight selects the hosts if the cluster uses SELinux or HTTPS, or if its firewall rules may change.
- name: Admit the hosts of the cluster
  hosts: "{{ ['horaedb_with_access_rules'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__access_has_current_rules: "{{ preflight_result.has_current_rules }}"}
  tasks:
    - name: Admit the hosts
      block:
        - name: Apply the rules for firewall, SELinux and HTTPS
          ansible.builtin.import_role: {name: horaedb.cluster.access, tasks_from: admit}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
