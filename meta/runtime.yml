---
requires_ansible: ">=2.19.0,<2.22"
plugin_routing:
  modules:
    cluster:
      deprecation:
        removal_version: 2.0.0
        warning_text: Deploy separate members for each cluster.
    data_move:
      deprecation:
        removal_version: 2.0.0
        warning_text: Use the playbook horaedb.cluster.move.
  filter:
    daemons_in_use:
      deprecation:
        removal_version: 2.0.0
        warning_text: Use the results of the daemons' roles, such as horaedb_result.
    roll_order:
      deprecation:
        removal_version: 2.0.0
        warning_text: Use the playbooks horaedb.cluster.site and horaedb.cluster.restart.
    storage_hosts:
      deprecation:
        removal_version: 2.0.0
        warning_text: The role horaedb.cluster.preflight tests the storage.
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
    - data_check
    - data_copy
    - data_move
    - etcd_member
    - firewall
    - former_daemon
    - host_check
    - lost_tables
    - meta_leader
    - meta_restore
    - meta_snapshot
    - node_downtime
    - operation
    - playbook_check
    - procedure
    - shard
    - shard_assignment
    - shard_evidence
    - show
    - storage_check
    - takeover_plan
    - topology_check
