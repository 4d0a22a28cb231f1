---
# plugins/module_utils/procedures/recover.py
- name: Fetch the shards
  horaedb.cluster.procedure:
    name: fetch_shards
    options: &copies {copies: "{{ __backup_plan.copies }}"}
    restic_environment: "{{ lookup('horaedb.cluster.run', 'restic_environment') }}"
  register: __backup_fetched

- name: Take the shards out of service
  horaedb.cluster.procedure:
    name: begin_recovery
    options: {<<: *copies, key: "{{ __backup_plan.key }}"}
  run_once: true

- name: Install the shards
  horaedb.cluster.procedure: {name: install_shards, options: *copies}
  throttle: 1

- name: Start HoraeDB
  horaedb.cluster.procedure: {name: start_recovered_node}
  register: horaedb_result # noqa var-naming[no-role-prefix] (the journal reads the daemon's result)

- name: Write the tables and open the shards
  horaedb.cluster.procedure:
    name: end_recovery
    options: {<<: *copies, absent: "{{ lookup('horaedb.cluster.run', 'by_host', '__backup_fetched', 'absent').values() | flatten }}"}
  run_once: true

- name: Query the restored tables
  horaedb.cluster.procedure:
    name: query_recovered_tables
    options: {forget_tables: "{{ inventory_hostname in horaedb_forget_tables | default('') | split(',') }}"}
    login: "{{ lookup('horaedb.cluster.run', 'login') }}"
