---
# HoraeDB must be stopped.
- name: Create the user that owns the data
  horaedb.cluster.procedure:
    name: create_account
    options: {user: "{{ horaedb_user }}", home: "{{ horaedb_data_dir | normpath }}"}

- name: Restore its data
  horaedb.cluster.data_copy:
    state: restored
    paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
    archive: "{{ horaedb_data_restore_from }}"
    user: "{{ horaedb_user }}"
    root: "{{ horaedb_install_dir | normpath }}"
    time: "{{ preflight_result.operation.since }}"
  timeout: "{{ horaedb_downtime_timeout | default(3600) | int }}"

# plugins/module_utils/procedures/restore_moves.py
- name: Adjust the disk to moved shards
  horaedb.cluster.procedure: {name: adjust_replaced_disk}

# If the final test fails, the next run looks for this step (plugins/module_utils/procedures/lost_disk.py).
- name: Record the step in the journal
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: renew_lock}
  vars:
    operation_step: restore {{ inventory_hostname }} from {{ horaedb_data_restore_from }}
