---
argument_specs:
  main:
    short_description: Tests the cluster at the end of an operation, and releases the lock
    description:
      - Contains the tasks that all changing playbooks share. C(main) waits until every shard is served, runs the write-read test, records the shard assignment,
        closes the journal entry and releases the operation lock (module C(horaedb.cluster.cluster_ready)).
      - Use C(tasks_from) with C(acquire_lock), C(renew_lock) and C(release_lock) for the operation lock. The role preflight includes C(acquire_lock) if
        C(preflight_take_lock) is true; the result is in C(operation_acquired_lock). C(renew_lock) also records the next step. C(release_lock) is for playbooks
        that end during a manual downtime, C(fail) for the C(rescue) section of a play.
      - C(tasks_from) C(wait_ready) waits like C(main), without the write-read test. The result is in C(operation_wait_ready). Both end hung members on their
        own hosts (C(end_hung_members)).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        The role preflight must have run.
    examples: |
      - hosts: horaemeta:horaedb
        become: true
        roles: [horaedb.cluster.preflight, horaedb.cluster.operation]
    options:
      operation_step:
        type: str
        default: ""
        description: For C(renew_lock), the step to record in the journal.
      operation_lock_ttl:
        type: int
        default: 600
        description: For C(renew_lock), seconds until the lock expires. The next step must begin earlier.
      operation_scope:
        type: str
        default: cluster
        choices: [cluster, members, nodes]
        description: For C(wait_ready), the part of the cluster to wait for.
      operation_without:
        type: str
        default: ""
        description: Host of a data node that may be down.
      operation_away:
        type: list
        elements: str
        default: []
        description: Hosts whose members may be down if the others have a quorum, in addition to the hosts that are excluded from the run.
      operation_later:
        type: list
        elements: str
        default: []
        description: Hosts that will be restarted later. C(wait_ready) doesn't wait for shards that they have lost permanently.
      operation_expect:
        type: dict
        default: {}
        description: The required shards of data nodes, as inventory host to list of shards.
      operation_settled:
        type: bool
        default: false
        description: In dynamic topology, also wait until joined or returned data nodes have shards, and record the nodes that gave them away.
      operation_timeout:
        type: int
        default: 120
        description: Seconds to wait.
      operation_prove:
        type: bool
        default: false
        description: Run the write-read test, record the shard assignment and release the lock. C(main) sets this.
      operation_goes_on:
        type: bool
        default: false
        description: Keep the operation lock after the final test.
      operation_data_paths:
        type: list
        elements: str
        default: []
        description:
          - The paths that C(remove_data) deletes if C(horaedb_cluster_destroy_data) is set, or whose owner C(move_data) changes to C(operation_data_user).
      operation_data_user:
        type: str
        default: ""
        description: The user that C(remove_data) deletes if the collection created it, or the new owner for C(move_data).
      operation_kept:
        type: list
        elements: str
        default: []
        description: Directories that C(remove_data) keeps and lists.
      operation_data_moves:
        type: list
        elements: dict
        default: []
        description: Directories that C(move_data) copies, each with C(source) and C(target).
      operation_data_root:
        type: str
        default: ""
        description: For C(move_data), the daemon's install directory.
      operation_data_ahead:
        type: bool
        default: false
        description: The daemon is running, so C(move_data) copies only files that it never changes.
      operation_hung:
        type: list
        elements: str
        default: []
        description: Hosts of the members that C(end_hung_members) ends.
      operation_restart_all:
        type: bool
        default: false
        description: Restart all daemons, not only changed ones.
      operation_may_be_down:
        type: bool
        default: false
        description: For C(assert_no_pending_changes), a stopped daemon is no pending change.
