---
# For a stop of the whole cluster. The shards need no protection, because the members stop within seconds as well.
# The test flushes every data node and records the shard assignment. It isn't possible if a daemon is already down.
- name: Test the cluster and flush every node
  ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: wait_ready}
  vars: {operation_prove: true, operation_goes_on: true}
  when: not (preflight_result.down or ansible_check_mode or horaedb_cluster_stop_unproved | default(false) | bool)
  run_once: true

- name: Stop HoraeDB
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaedb_state: stopped
