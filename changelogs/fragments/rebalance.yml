---
major_changes:
  - A static cluster can grow and shrink. site.yml adds data nodes, rebalance.yml moves shards, and remove_node.yml empties a node first. Run site.yml once
    before the first move, because it opens ``horaedb_transfer_port`` in the firewalls.
minor_changes:
  - restore.yml and restore_data.yml handle backups from before the move of a shard.
