---
# The entry point for your own plays. Use `serial: 1`, because only one data node may be down at a time.
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: horaedb}

- name: Stage HoraeDB
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaedb_state: staged}

- name: Restart the data node
  ansible.builtin.import_tasks: restart_data_node.yml
