---
requires_ansible: ">=2.19.0"
action_groups:
  horaedb:
    - bundle
    - cluster
    - cluster_info
    - cluster_ready
    - cluster_status
    - config_adopt
    - config_check
    - connection_check
    - daemon
    - data_copy
    - data_move
    - etcd_member
    - host_check
    - lost_tables
    - meta_leader
    - meta_restore
    - meta_snapshot
    - node_downtime
    - operation
    - procedure
    - shard
    - shard_assignment
    - shard_evidence
    - show
    - storage_check
    - topology_check
