---
argument_specs:
  main:
    short_description: Installs and starts HoraeMeta
    description:
      - Installs program, configuration, user and unit of a HoraeMeta member in one transaction, and starts it if it isn't running.
      - Never restarts a running process. To apply a staged change to it, use the entry point C(restart), one host at a time.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        New members must start together, without C(serial).
    examples: |
      - hosts: horaemeta
        become: true
        roles: [horaedb.cluster.horaemeta]
      - ansible.builtin.import_playbook: horaedb.cluster.site
    options: &options
      horaemeta_binary:
        type: raw
        required: true
        description:
          - The compiled program, as a file on the controller, an http(s) URL, or an image that contains it, such as
            C(docker://apache/horaemeta-server:v2.1.0@sha256:...), C(oci-archive:/path) or C(docker-archive:/path).
          - With a list, the first working source is used.
          - The program is tested with C(--version) on the host before it replaces the previous one.
      horaemeta_checksum:
        type: str
        description:
          - Digest of the program, as C(sha256:) and 64 hexadecimal digits. Required for a URL, optional for a file or an image.
          - Without it, a file isn't verified, and a program in an image is verified by the digest of the image.
      horaemeta_image_binary:
        type: str
        default: /usr/bin/horaemeta-server
        description: Path of the program in an image.
      horaemeta_install_method:
        type: str
        default: binary
        description:
          - With V(binary), systemd runs the program.
          - With V(podman) or V(docker), the engine runs the image in O(horaemeta_binary) under the same unit, with the same user, configuration, data and log.
            If the engine is missing, it is installed from the distribution.
          - An image in a registry then requires its digest, and each host pulls it. The controller sends an image from an archive to the hosts.
          - A change of this option restarts one host at a time and keeps the data.
      horaemeta_engine_options:
        type: list
        elements: str
        default: []
        description: Additional options for the engine's C(run) command, such as C(--volume=/etc/ssl/certs:/etc/ssl/certs:ro). Ignored with V(binary).
      horaemeta_version:
        type: str
        default: 2.1.0
        description:
          - Version of the program. Preflight validates the configuration with the keys of this version.
          - For an unknown version, it uses the keys of the nearest lower one and shows a warning.
      horaemeta_group:
        type: str
        default: horaemeta
        description: >-
          The inventory group of the members, for the playbooks of this collection. Set it to the same value for all hosts.
      horaemeta_address:
        type: str
        description:
          - Address or host name, without a port, at which all hosts of the cluster connect to this member. IPv6 addresses don't work with HoraeMeta's
            forwarding.
          - The default is C(ansible_host), or else the inventory name.
      horaemeta_node_name:
        type: str
        description:
          - The member's unique name in etcd.
          - The default is the inventory name.
      horaemeta_default_cluster_name:
        type: str
        default: defaultCluster
        description: Name of the cluster that the first leader creates. HoraeDB 2.1.0 supports its default schema only with the default name.
      horaemeta_default_cluster_node_count:
        type: int
        description:
          - DEFAULT_CLUSTER_NODE_COUNT, the number of data nodes that must register before shards are assigned.
          - With static topology it must be the number of data nodes in the inventory. If it is too low, the last data nodes never get shards. If it is too
            high, no table can be created. Later it changes together with the group C(horaedb).
          - The default is the number of data nodes in the inventory.
      horaemeta_default_cluster_shard_total:
        type: int
        default: 8
        description: Number of shards, at least one for each data node. It can't be changed after the first deployment.
      horaemeta_topology_type:
        type: str
        default: static
        description:
          - With V(static), a shard stays on its data node until C(rebalance.yml) or C(remove_node.yml) moves it.
          - With V(dynamic), shards move between data nodes. This requires remote storage in both C(horaedb_object_store) and C(horaedb_wal).
      horaemeta_storage_root_path:
        type: str
        default: /horaedb
        description: Path of HoraeMeta's keys in etcd, with a leading slash. HoraeDB uses the same path, because a mismatch silently disables failover.
      horaemeta_http_port:
        type: int
        default: 8080
        description:
          - Port of the HTTP API. It listens on all interfaces and requires no login, so restrict access to it in your network.
          - It must be the same on all members, because a member forwards requests to the leader on its own port number.
      horaemeta_client_port:
        type: int
        default: 2379
        description: Client port of the embedded etcd, also used for HoraeMeta's gRPC.
      horaemeta_peer_port:
        type: int
        default: 2380
        description: Port for the connections between the members' etcd servers.
      horaemeta_settings:
        type: dict
        default: {}
        description:
          - Any other keys of HoraeMeta's TOML file. They are merged into the values from the inventory and override them.
          - A value of null removes a key, except for keys that the collection needs.
      horaemeta_environment:
        type: dict
        default: {}
        description: Environment variables of the process, as name to text. They override the configuration file. Preflight validates the resulting values.
      horaemeta_data_dir:
        type: path
        default: /var/lib/horaemeta
        description: Absolute path of the directory for the etcd data. Upstream's default is in /tmp.
      horaemeta_log_dir:
        type: path
        default: /var/log/horaemeta
        description: Directory of the log file with stdout and stderr. logrotate rotates it.
      horaemeta_config_dir:
        type: path
        default: /etc/horaemeta
        description: Directory with a link to the current configuration file.
      horaemeta_install_dir:
        type: path
        default: /opt/horaemeta
        description: Directory of the installed generations, each with program, configuration, environment and unit. Each daemon needs its own directory.
      horaemeta_user:
        type: str
        default: horaemeta
        description: User and group of the process. systemd-sysusers creates them if they don't exist.
      horaemeta_keep_generations:
        type: int
        default: 3
        description: Number of old generations to keep in addition to the current and the previous one.
      horaemeta_snapshot_dir:
        type: path
        default: /var/backups/horaemeta
        description: >-
          Directory on every member for the snapshots of HoraeMeta's metadata. After a change, existing snapshots stay in the former directory, and a timer of
          C(schedule_backups.yml) uses the former directory until you run that playbook again.
      horaemeta_snapshot_keep:
        type: int
        default: 10
        description: Number of snapshots to keep.
      horaemeta_ready_timeout:
        type: int
        default: 90
        description: Seconds until a started member must be ready. At the first start, etcd itself waits 60 s for its peers.
      horaemeta_stop_timeout:
        type: int
        default: 30
        description: Seconds until systemd kills a process that doesn't stop.
      horaemeta_limit_nofile:
        type: int
        default: 65536
        description: Maximum number of open files.
      horaemeta_private_users:
        type: bool
        default: true
        description: Run the process in its own user namespace. Disable this in containers that don't support it (systemd then reports status 217/USER).
      horaemeta_service_options:
        type: dict
        default: {}
        description: Additional lines for the unit's C([Service]) section, such as C(MemoryMax), as name to text. They override the role's own lines.
  restart:
    short_description: Restarts a HoraeMeta member
    description:
      - Moves the leadership to another member, restarts this one, and waits until it is a healthy voting member again. Refuses if the quorum would be lost.
      - Use it with C(serial) 1, leader last. If the new generation doesn't become ready, the role restores the previous one.
    options: *options
