---
# The outage and the duration of a move, by the size of the shard. The tests deploy the cluster.
provisioner:
  inventory:
    group_vars:
      all:
        # At the level info, the log has every INSERT twice.
        horaedb_settings: {logger: {level: warn}}
