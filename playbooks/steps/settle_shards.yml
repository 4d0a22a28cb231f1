---
# Only in dynamic topology. Data nodes that gave shards away while they ran must be restarted before a shard returns to them: docs/storage.md
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Wait for the shards to settle, groups: [horaedb_with_moving_shards], role: operation, tasks: settle_shards}
