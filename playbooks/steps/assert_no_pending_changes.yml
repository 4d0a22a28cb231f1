---
# A restart must not apply an unfinished change.
- name: Look for pending changes
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Compare the daemons with the inventory
      block:
        - name: Keep HoraeDB's memory limits
          ansible.builtin.add_host: {name: "{{ inventory_hostname }}", groups: horaedb_unchanged}
          changed_when: false

        - name: Check HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
          check_mode: true
          when: preflight_result.topology.members | selectattr('host', 'equalto', inventory_hostname) | length > 0

        - name: Check HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
          check_mode: true
          when: preflight_result.topology.nodes | selectattr('host', 'equalto', inventory_hostname) | length > 0

        - name: Refuse pending changes
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: assert_no_pending_changes}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
