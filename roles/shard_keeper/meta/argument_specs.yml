---
argument_specs:
  main:
    short_description: Protects the shards of failed data nodes, and ends hung HoraeMeta leaders
    description:
      - HoraeMeta's leader deletes the shards of a data node from the shard map 10 s after its last heartbeat, in static topology permanently. A new leader
        doesn't expire nodes from which it has had no heartbeat. So the keeper, a small service on every member, moves the leadership if a data node stops
        answering.
      - In static topology it also opens the shards of a data node that has started again, and restores forgotten shards.
      - In dynamic topology it moves the leadership if shards of a running data node are missing in the shard map for 10 s, which restores them.
      - If its own member hangs after an election, the keeper moves the leadership away and requests a kill from a systemd unit that does nothing else. It also
        revokes the leader key of a member that can't lead, so that the cluster needn't wait for the end of its lease.
      - The keeper only ends its own member. It acts on shards and on the leader key only while its member leads. C(docs/keeper.md) has the details.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        The host must be a member.
    examples: |
      - hosts: horaemeta
        become: true
        roles: [horaedb.cluster.horaemeta, horaedb.cluster.shard_keeper]
    options: &options
      shard_keeper_enabled:
        type: bool
        default: true
        description: Install the keeper. V(false) stops and removes an existing one.
      shard_keeper_silence:
        type: float
        default: 2.5
        description: Seconds without an answer of a data node until the leadership is moved. At least 1.5, and limited by the lease of the data nodes.
      shard_keeper_silence_locked:
        type: float
        default: 6.0
        description:
          - The value of O(shard_keeper_silence) while a playbook holds the operation lock, because the playbook protects its own restarts. Also used with a
            single member, and for a data node that has already caused a move within ten minutes.
      shard_keeper_repair:
        type: bool
        default: true
        description: Restore forgotten shards of a static cluster without a playbook, as soon as their data node is back with their files.
      shard_keeper_port:
        type: int
        default: 12380
        description: Port for the keeper's state and its metrics (C(/metrics)). Without monitoring it only listens on 127.0.0.1.
      shard_keeper_package:
        type: str
        default: python3
        description: Package to install if O(shard_keeper_executable) doesn't exist.
      shard_keeper_executable:
        type: path
        default: /usr/bin/python3
        description: Python interpreter on the host, version 3.8 or newer.
      shard_keeper_install_dir:
        type: path
        default: /opt/horaedb-shard-keeper
        description: Directory of the installed generations, each with program, configuration and unit. Each daemon needs its own directory.
      shard_keeper_state_dir:
        type: path
        default: /var/lib/horaedb-shard-keeper
        description: Directory of C(shard_keeper.prom), the metrics file for a textfile collector.
      shard_keeper_log_dir:
        type: path
        default: /var/log/horaedb-shard-keeper
        description: Directory of the log file, which has one line for each decision.
      shard_keeper_user:
        type: str
        default: horaedb-keeper
        description: User and group of the process. systemd-sysusers creates them if they don't exist.
      shard_keeper_keep_generations:
        type: int
        default: 3
        description: Number of old generations to keep in addition to the current and the previous one.
      shard_keeper_ready_timeout:
        type: int
        default: 30
        description: Seconds until a started keeper must answer on its port.
      shard_keeper_memory_max:
        type: str
        default: 256M
        description: MemoryMax of the unit.
      shard_keeper_cpu_quota:
        type: str
        default: 50%
        description: CPUQuota of the unit, in percent of one core.
      shard_keeper_tasks_max:
        type: int
        default: 1024
        description: TasksMax of the unit. The keeper uses one thread for each data node and each member.
      shard_keeper_private_users:
        type: bool
        default: true
        description: Run the process in its own user namespace. Disable this in containers that don't support it (systemd then reports status 217/USER).
  restart:
    short_description: Restarts the keeper of a member
    description:
      - This doesn't affect data nodes or clients. If a data node is already down, it may cause one move of the leadership.
    options: *options
