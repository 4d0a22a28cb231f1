---
# preflight_and_lock.yml selects one host for this step if a shard is forgotten.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Restore forgotten shards, groups: [horaedb_to_plan_repair], role: shard_repair, tasks: repair_shards}
