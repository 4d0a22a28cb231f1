---
# The entry point for your own plays, between `plan` and `restore` of the role shard_repair.
- name: Restart the data node that serves forgotten shards
  horaedb.cluster.procedure: {name: restart_for_repair}
