---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: shard_keeper}

- name: Converge the shard keeper
  ansible.builtin.import_tasks: converge.yml
