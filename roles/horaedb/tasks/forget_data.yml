---
# HoraeDB must be stopped. At its next start, its shards open on the empty disk.
- name: Delete the metadata of lost tables
  horaedb.cluster.lost_tables:
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    state: forgotten

# If the final test fails, the next run looks for this step (plugins/module_utils/procedures/lost_disk.py).
- name: Record the step in the journal
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: renew_lock}
  vars:
    operation_step: delete the lost tables of {{ inventory_hostname }}
