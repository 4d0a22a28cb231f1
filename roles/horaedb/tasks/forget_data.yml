---
# HoraeDB must be stopped. At its next start, its shards open on the empty disk.
- name: Delete the metadata of lost tables
  horaedb.cluster.lost_tables:
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    state: forgotten

# plugins/module_utils/procedures/restore_moves.py
- name: Adjust the disk to moved shards
  horaedb.cluster.procedure: {name: adjust_replaced_disk}

# If the final test fails, the next run looks for this step (plugins/module_utils/procedures/lost_disk.py).
- name: Record the step in the journal
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: renew_lock}
  vars:
    operation_step: delete the lost tables of {{ inventory_hostname }}
