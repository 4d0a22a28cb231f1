---
# After a restore, HoraeMeta and the data nodes may disagree about which tables exist.
- name: Complete an interrupted metadata restore
  hosts: horaemeta
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Make the table ids unique
      block:
        - name: Advance the table ids after a restore
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: renumber_tables}

        # The current leader would continue with the table ids that it read earlier.
        - name: Move the leadership to another member
          horaedb.cluster.meta_leader: {topology: "{{ preflight_result.topology_json }}", state: moved}
          run_once: true
          when:
            - preflight_result.topology.members | length > 1
            - lookup('horaedb.cluster.run', 'by_host', 'horaemeta_renumbered', 'changed').values() is any
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Reconcile the tables of HoraeMeta and the data nodes
  hosts: horaedb
  <<: *connection
  serial: 1
  tasks:
    - name: Reconcile the tables
      block:
        # plugins/module_utils/procedures/reconcile_tables.py
        - name: Delete the metadata of missing tables
          horaedb.cluster.procedure:
            name: reconcile_tables
            options:
              forget_tables: "{{ inventory_hostname in horaedb_forget_tables | default('') | split(',') }}"
              metadata_age: "{{ lookup('horaedb.cluster.run', 'metadata_age') }}"
          register: horaedb_agreed_tables
      rescue: *release_lock

- name: Mark the restore as complete
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: End the restore
      block:
        # If the run is interrupted before this point, the next repair.yml repeats all of it.
        - name: Mark the restore as complete
          horaedb.cluster.meta_restore:
            topology: "{{ preflight_result.topology_json }}"
            host: "{{ inventory_hostname }}"
            state: ended
          when:
            - horaemeta_renumbered.unfinished
            - groups['horaedb'] | default([]) | map('extract', hostvars) | rejectattr('horaedb_agreed_tables', 'defined') | length == 0
      rescue: *release_lock
