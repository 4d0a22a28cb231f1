---
argument_specs:
  main:
    short_description: Validates the inventory, the hosts and the running cluster before any change
    description:
      - Checks every host of the play with one shell command (module C(horaedb.cluster.host_check)), builds the topology from the inventory, validates it and
        compares it with the running cluster (module C(horaedb.cluster.topology_check)).
      - Tests a remote object store or WAL from every data node of the play (module C(horaedb.cluster.storage_check)), and writes this cluster's owner mark into
        it. docs/rules.md explains every finding.
      - Changes nothing on the hosts, and reports all findings at once. docs/rules.md explains every rule.
      - The roles access, horaemeta, horaedb, meta_proxy and shard_keeper run it automatically for hosts and values that it hasn't checked yet.
      - The options of the other roles describe the cluster. The values of this play also apply to the playbooks that you import afterwards.
      - The result is the variable C(preflight_result) on every host of the play. It has the return values of M(horaedb.cluster.topology_check), such as
        C(topology), C(operation), C(leader), C(lost) and C(remote).
      - C(preflight_host) has the return values of M(horaedb.cluster.host_check) for each host.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - hosts: horaemeta:horaedb
        become: true
        roles: [horaedb.cluster.preflight]
    options:
      preflight_take_lock:
        type: bool
        default: false
        description: Acquire the operation lock, as the playbooks do.
      preflight_downtimes:
        type: list
        elements: str
        default: []
        description: Hosts whose planned downtime is allowed.
      preflight_repair:
        type: bool
        default: false
        description: The run is a repair. It ignores pending changes and restarts daemons with their current version.
      preflight_only_stops:
        type: bool
        default: false
        description: The run only stops daemons, so remote storage isn't tested.
      preflight_restore:
        type: bool
        default: false
        description: The run restores HoraeMeta's metadata. It accepts empty members and refuses a cluster with a quorum.
      preflight_start_over:
        type: bool
        default: false
        description: The run may deploy a cluster again that was never verified and has no tables, or it removes the cluster.
      preflight_replaced:
        type: list
        elements: str
        default: []
        description:
          - Hosts whose members will join the cluster again, and names of members that will leave it. Their current problems are ignored.
      preflight_moved:
        type: list
        elements: str
        default: []
        description: The run moves data to other directories or users, so preflight allows these changes.
      preflight_recover:
        type: bool
        default: false
        description: The run restores shards, so preflight accepts lost data nodes and an unfinished recovery.
