---
- name: Replace the data of the data node
  hosts: horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Replace the data
      block:
        - name: Select the host
          ansible.builtin.add_host: {name: "{{ inventory_hostname }}", groups: horaedb_to_take_out}
          changed_when: false
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Replace its shards
          ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: lost_disk}
          when: lookup('horaedb.cluster.run', 'has_local_shards')
        - name: Replace its whole disk
          ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: whole_disk}
          when: not lookup('horaedb.cluster.run', 'has_local_shards')
        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
