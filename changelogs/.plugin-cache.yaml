objects:
  role:
    access:
      description: Applies the firewall rules and the SELinux settings of a HoraeDB
        cluster
      name: access
      version_added: null
    backup:
      description: Saves a cluster's rows and metadata with restic
      name: backup
      version_added: null
    guard:
      description: The former name of the role preflight
      name: guard
      version_added: null
    horaedb:
      description: Installs and starts HoraeDB
      name: horaedb
      version_added: null
    horaemeta:
      description: Installs and starts HoraeMeta
      name: horaemeta
      version_added: null
    maintenance:
      description: Takes a host out of service for maintenance, without losing a shard
      name: maintenance
      version_added: null
    meta_proxy:
      description: Runs haproxy on a data node, in front of all HoraeMeta members
      name: meta_proxy
      version_added: null
    monitoring:
      description: Sets up Prometheus, alerts and dashboards for a HoraeDB cluster
      name: monitoring
      version_added: null
    operation:
      description: Tests the cluster at the end of an operation, and releases the
        lock
      name: operation
      version_added: null
    preflight:
      description: Validates the inventory, the hosts and the running cluster before
        any change
      name: preflight
      version_added: null
    shard_keeper:
      description: Protects the shards of failed data nodes, and ends hung HoraeMeta
        leaders
      name: shard_keeper
      version_added: null
    shard_move:
      description: Moves shards between the data nodes of a static cluster
      name: shard_move
      version_added: null
    shard_repair:
      description: Restores shards that HoraeMeta has forgotten
      name: shard_repair
      version_added: null
plugins:
  become: {}
  cache: {}
  callback:
    brief:
      description: Ansible's default output, without skipped tasks and empty plays
      name: brief
      version_added: 0.6.0
    progress:
      description: Reports long-running tasks, and collects logs and state after a
        failed run
      name: progress
      version_added: 0.6.0
  cliconf: {}
  connection: {}
  filter:
    checked_topology:
      description: 'Internal: the topology that preflight has validated'
      name: checked_topology
      version_added: 0.5.0
    cluster_groups:
      description: 'Internal: the groups of the cluster'
      name: cluster_groups
      version_added: 0.6.0
    daemons_in_use:
      description: 'Deprecated: the daemons before and after this run'
      name: daemons_in_use
      version_added: 0.2.0
    failures:
      description: 'Internal: the failed hosts of a play'
      name: failures
      version_added: 0.2.0
    horaedb_config:
      description: 'Internal: the configuration of a data node'
      name: horaedb_config
      version_added: 0.1.0
    horaemeta_config:
      description: 'Internal: the configuration of a member'
      name: horaemeta_config
      version_added: 0.1.0
    host_files:
      description: 'Internal: the files for a daemon''s user, directories and log'
      name: host_files
      version_added: 0.1.0
    hosts_of_other_groups:
      description: 'Internal: the hosts to add to the standard groups'
      name: hosts_of_other_groups
      version_added: 0.5.0
    keeper_config:
      description: 'Internal: the files of a shard keeper'
      name: keeper_config
      version_added: 0.1.0
    maintenance_order:
      description: 'Internal: the order of hosts for a downtime'
      name: maintenance_order
      version_added: 0.5.0
    metadata_source:
      description: 'Internal: the source of a restore'
      name: metadata_source
      version_added: 0.6.0
    preflight_command:
      description: 'Internal: the command that measures clock, memory and disks'
      name: preflight_command
      version_added: 0.6.0
    preflight_report:
      description: 'Internal: the report of preflight.yml'
      name: preflight_report
      version_added: 0.6.0
    read_assignment:
      description: 'Internal: the content of an assignment file'
      name: read_assignment
      version_added: 0.6.0
    repair_hosts:
      description: 'Internal: the host that plans a repair'
      name: repair_hosts
      version_added: 0.2.0
    report_command:
      description: 'Internal: the command that reads logs and units'
      name: report_command
      version_added: 0.6.0
    roll_order:
      description: 'Deprecated: the hosts to restart'
      name: roll_order
      version_added: 0.1.0
    service_unit:
      description: 'Internal: the systemd unit of a daemon'
      name: service_unit
      version_added: 0.1.0
    site_plan:
      description: 'Internal: the text of plan.yml'
      name: site_plan
      version_added: 0.6.0
    status_command:
      description: The shell command that reads a host's services and disks
      name: status_command
      version_added: 0.6.0
    status_page:
      description: 'Internal: the state of a cluster as HTML'
      name: status_page
      version_added: 0.6.0
    storage_hosts:
      description: 'Deprecated: the hosts that test the remote storage'
      name: storage_hosts
      version_added: 0.3.0
    to_toml:
      description: 'Internal: a dictionary as TOML'
      name: to_toml
      version_added: 0.1.0
    unmatched_tags:
      description: 'Internal: the tag options that match no task'
      name: unmatched_tags
      version_added: 0.6.0
    unread_inventory:
      description: 'Internal: the inventory files that Ansible can''t read'
      name: unread_inventory
      version_added: 0.6.0
    without_secrets:
      description: 'Internal: a text with masked secrets'
      name: without_secrets
      version_added: 0.6.0
  httpapi: {}
  inventory:
    horaemeta:
      description: Reads the hosts of a running cluster from a HoraeMeta member
      name: horaemeta
      version_added: 0.6.0
  lookup:
    input:
      description: 'Internal: read an input of the playbooks'
      name: input
      version_added: 0.6.0
    run:
      description: 'Internal: read the state of the current run'
      name: run
      version_added: 0.6.0
  module:
    bundle:
      description: 'Internal: create the archive for a site without a network'
      name: bundle
      namespace: ''
      version_added: 0.3.0
    cluster:
      description: 'Deprecated: create an additional cluster in HoraeMeta'
      name: cluster
      namespace: ''
      version_added: 0.6.0
    cluster_info:
      description: 'Internal: read the state of a cluster'
      name: cluster_info
      namespace: ''
      version_added: 0.1.0
    cluster_ready:
      description: Waits until a HoraeDB cluster is complete, tests it and records
        its shard assignment
      name: cluster_ready
      namespace: ''
      version_added: 0.1.0
    cluster_status:
      description: Returns the state of a HoraeDB cluster
      name: cluster_status
      namespace: ''
      version_added: 0.6.0
    config_adopt:
      description: 'Internal: derive inventory variables from a daemon that was installed
        by hand'
      name: config_adopt
      namespace: ''
      version_added: 0.3.0
    config_check:
      description: Validates a configuration file of HoraeDB or HoraeMeta
      name: config_check
      namespace: ''
      version_added: 0.3.0
    connection_check:
      description: 'Internal: test the connections between the hosts before the daemons
        are installed'
      name: connection_check
      namespace: ''
      version_added: 0.6.0
    daemon:
      description: 'Internal: install, start, restart or remove one daemon in one
        transaction'
      name: daemon
      namespace: ''
      version_added: 0.1.0
    data_check:
      description: 'Internal: find damaged tables, and check the data keeper'
      name: data_check
      namespace: ''
      version_added: 0.7.0
    data_copy:
      description: 'Internal: save or restore the data of a stopped data node'
      name: data_copy
      namespace: ''
      version_added: 0.6.0
    data_move:
      description: 'Deprecated: move a stopped daemon''s data to other directories
        or to another user'
      name: data_move
      namespace: ''
      version_added: 0.6.0
    etcd_member:
      description: 'Internal: remove a member from HoraeMeta''s member list, or add
        it again'
      name: etcd_member
      namespace: ''
      version_added: 0.6.0
    firewall:
      description: 'Internal: apply the firewall rules of a host'
      name: firewall
      namespace: ''
      version_added: 0.6.0
    former_daemon:
      description: 'Internal: examine a daemon that is to be taken over'
      name: former_daemon
      namespace: ''
      version_added: 0.6.0
    host_check:
      description: 'Internal: check a host with one shell command'
      name: host_check
      namespace: ''
      version_added: 0.1.0
    lost_tables:
      description: 'Internal: list the tables of a lost disk, and delete their metadata'
      name: lost_tables
      namespace: ''
      version_added: 0.6.0
    meta_leader:
      description: Moves HoraeMeta's leadership, and ends hung members
      name: meta_leader
      namespace: ''
      version_added: 0.1.0
    meta_restore:
      description: 'Internal: restore HoraeMeta''s metadata on one member'
      name: meta_restore
      namespace: ''
      version_added: 0.6.0
    meta_snapshot:
      description: Saves and verifies a snapshot of HoraeMeta's metadata
      name: meta_snapshot
      namespace: ''
      version_added: 0.2.0
    node_downtime:
      description: 'Internal: record the beginning and the end of a data node''s downtime'
      name: node_downtime
      namespace: ''
      version_added: 0.2.0
    operation:
      description: 'Internal: manage the operation lock and the journal'
      name: operation
      namespace: ''
      version_added: 0.2.0
    playbook_check:
      description: 'Internal: check the variables that a playbook gives a role'
      name: playbook_check
      namespace: ''
      version_added: 0.6.0
    procedure:
      description: 'Internal: run a procedure of the roles on one host'
      name: procedure
      namespace: ''
      version_added: 0.6.0
    shard:
      description: Controls the placement of shards in dynamic topology
      name: shard
      namespace: ''
      version_added: 0.6.0
    shard_assignment:
      description: 'Internal: find and restore forgotten shards'
      name: shard_assignment
      namespace: ''
      version_added: 0.2.0
    shard_evidence:
      description: 'Internal: find the shards with files on a data node''s disk'
      name: shard_evidence
      namespace: ''
      version_added: 0.2.0
    show:
      description: 'Internal: print a text with its line breaks'
      name: show
      namespace: ''
      version_added: 0.6.0
    storage_check:
      description: Tests the object store and the WAL from a data node
      name: storage_check
      namespace: ''
      version_added: 0.3.0
    takeover_plan:
      description: 'Internal: plan the takeover of a cluster'
      name: takeover_plan
      namespace: ''
      version_added: 0.6.0
    topology_check:
      description: Validates the inventory and the running cluster
      name: topology_check
      namespace: ''
      version_added: 0.1.0
  netconf: {}
  shell: {}
  strategy: {}
  test: {}
  vars: {}
version: 0.7.0
