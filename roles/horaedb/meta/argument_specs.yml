---
argument_specs:
  main:
    short_description: Installs and starts HoraeDB
    description:
      - Installs program, configuration, user and unit of a HoraeDB data node in one transaction, and starts it if it isn't running.
      - Never restarts a running process. To apply a staged change to it, use the entry point C(restart), one host at a time.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        The members and the proxy must be running.
    examples: |
      - hosts: horaedb
        become: true
        roles: [horaedb.cluster.meta_proxy, horaedb.cluster.horaedb]
      - ansible.builtin.import_playbook: horaedb.cluster.site
    options: &options
      horaedb_binary:
        type: raw
        required: true
        description:
          - The compiled program, as a file on the controller, an http(s) URL, or an image that contains it, such as
            C(docker://apache/horaedb-server:v2.1.0@sha256:...), C(oci-archive:/path) or C(docker-archive:/path).
          - With a list, the first working source is used.
          - The program is tested with C(-V) on the host before it replaces the previous one.
      horaedb_checksum:
        type: str
        description:
          - Digest of the program, as C(sha256:) and 64 hexadecimal digits. Required for a URL, optional for a file or an image.
          - Without it, a file isn't verified, and a program in an image is verified by the digest of the image.
      horaedb_image_binary:
        type: str
        default: /usr/bin/horaedb-server
        description: Path of the program in an image.
      horaedb_install_method:
        type: str
        default: binary
        description:
          - With V(binary), systemd runs the program.
          - With V(podman) or V(docker), the engine runs the image in O(horaedb_binary) under the same unit, with the same user, configuration, data and log. If
            the engine is missing, it is installed from the distribution.
          - An image in a registry then requires its digest, and each host pulls it. The controller sends an image from an archive to the hosts.
          - A change of this option restarts one host at a time and keeps the data.
      horaedb_engine_options:
        type: list
        elements: str
        default: []
        description: Additional options for the engine's C(run) command, such as C(--volume=/etc/ssl/certs:/etc/ssl/certs:ro). Ignored with V(binary).
      horaedb_version:
        type: str
        default: 2.1.0
        description:
          - Version of the program. Preflight validates the configuration with the keys of this version.
          - For an unknown version, it uses the keys of the nearest lower one and shows a warning.
      horaedb_wal_rocksdb_built:
        type: bool
        default: false
        description: Set this if the program was built with the feature wal-rocksdb, which a WAL of type C(RocksDB) requires. The 2.1.0 release doesn't have it.
      horaedb_group:
        type: str
        default: horaedb
        description: >-
          The inventory group of the data nodes, for the playbooks of this collection. Set it to the same value for all hosts.
      horaedb_address:
        type: str
        description:
          - Address or host name, without a port, at which this collection connects to the node's ports.
          - The default is C(ansible_host), or else the inventory name.
      horaedb_server_addr:
        type: str
        description:
          - HORAEDB_SERVER_ADDR, the address or host name, without a port, at which members and other data nodes connect to this node. Together with the gRPC
            port it is the node's name, so C(move.yml) has to apply a change.
          - The default is O(horaedb_address).
      horaedb_bind_addr:
        type: str
        default: 0.0.0.0
        description: IPv4 address on which all four ports listen. HoraeDB accepts neither a host name nor IPv6 here.
      horaedb_http_port:
        type: int
        default: 5440
        description: Port for SQL over HTTP, metrics and debug pages. Metrics and debug pages require no login.
      horaedb_grpc_port:
        type: int
        default: 8831
        description: Port for gRPC clients and other data nodes. It is part of the node's name.
      horaedb_mysql_port:
        type: int
        default: 3307
        description: Port for the MySQL protocol.
      horaedb_postgresql_port:
        type: int
        default: 5433
        description: Port for the PostgreSQL protocol.
      horaedb_meta_endpoint:
        type: str
        default: proxy
        description:
          - The connection from HoraeDB to HoraeMeta. HoraeDB accepts only one address, and if it is unavailable for 10 s, the cluster forgets all shards.
          - V(proxy) uses a haproxy on every data node, in front of all members (role meta_proxy). It isn't needed with a single member. V(direct) uses the only
            member. A value like C(http://host:port) is your own load balancer.
          - With your own load balancer, HoraeDB connects to the etcd of all members itself, and sometimes closes shards while a member's host is down. If the
            load balancer leaves a dead member within 8 s, set it as C(cluster_deployment.etcd_client.server_addrs) in O(horaedb_settings).
      horaedb_cluster_name:
        type: str
        description:
          - Name of the cluster in this node's configuration.
          - The default is C(horaemeta_default_cluster_name) of the members.
      horaedb_etcd_root_path:
        type: str
        description:
          - Path of HoraeMeta's keys in etcd.
          - The default is C(horaemeta_storage_root_path) of the members.
      horaedb_object_store:
        type: dict
        default: {type: Local}
        description:
          - The table C([analytic.storage.object_store]) of the configuration file, with the type C(Local), C(S3) or C(Aliyun).
          - Type C(Local) uses O(horaedb_data_dir) unless the table has its own C(data_dir).
          - In an existing cluster, only local directories can change (C(move.yml)). Preflight refuses another type, bucket or prefix; see docs/storage.md.
      horaedb_wal:
        type: dict
        default: {type: Local}
        description:
          - The table C([analytic.wal]) of the configuration file, with the type C(Local), C(Kafka), C(Obkv) or, if the program supports it, C(RocksDB).
          - Types C(Local) and C(RocksDB) use O(horaedb_data_dir) unless the table has its own C(data_dir).
          - In an existing cluster, only local directories can change (C(move.yml)). Preflight refuses another type or the brokers of another Kafka; see
            docs/storage.md.
      horaedb_retention:
        type: str
        description:
          - Age at which the rows of new tables expire, such as V(90d). Existing tables keep their value.
          - The default is 7 days.
      horaedb_settings:
        type: dict
        default: {}
        description:
          - Any other keys of HoraeDB's TOML file. They are merged into the values from the inventory and override them.
          - A value of null removes a key, except for keys that the collection needs.
      horaedb_environment:
        type: dict
        default: {}
        description: Environment variables of the process, as name to text. They override the configuration file. Preflight validates the resulting values.
      horaedb_users:
        type: dict
        default: {}
        description:
          - Name of each user to its password, or to a dictionary with the key C(password). Keep the passwords in a vault.
          - With at least one user, HoraeDB requires a login for HTTP and gRPC. All data nodes need the same users. See docs/security.md.
      horaedb_data_dir:
        type: path
        default: /var/lib/horaedb
        description: Absolute path of the directory for data, WAL, cache and traces. With local storage, it contains the only copy of the data.
      horaedb_log_dir:
        type: path
        default: /var/log/horaedb
        description: Directory of the log file with stdout and stderr. HoraeDB prints storage secrets there, so only its own group can read it.
      horaedb_config_dir:
        type: path
        default: /etc/horaedb
        description: Directory with a link to the current configuration file.
      horaedb_install_dir:
        type: path
        default: /opt/horaedb
        description: Directory of the installed generations, each with program, configuration, environment and unit. Each daemon needs its own directory.
      horaedb_user:
        type: str
        default: horaedb
        description: User and group of the process. systemd-sysusers creates them if they don't exist.
      horaedb_keep_generations:
        type: int
        default: 3
        description: Number of old generations to keep in addition to the current and the previous one.
      horaedb_ready_timeout:
        type: int
        default: 60
        description: Seconds until a started data node must be ready. It usually has its shards within 5 s; the shard locks of a crashed process last 30 s.
      horaedb_stop_timeout:
        type: int
        default: 30
        description: Seconds until systemd kills a process that doesn't stop.
      horaedb_limit_nofile:
        type: int
        default: 65536
        description: Maximum number of open files.
      horaedb_private_users:
        type: bool
        default: true
        description: Run the process in its own user namespace. Disable this in containers that don't support it (systemd then reports status 217/USER).
      horaedb_service_options:
        type: dict
        default: {}
        description: Additional lines for the unit's C([Service]) section, such as C(MemoryMax), as name to text. They override the role's own lines.
      horaedb_data_keeper_enabled:
        type: bool
        default: true
        description: Run the data keeper beside a data node with a local WAL. Without it, a power cut can destroy tables.
      horaedb_data_keeper_executable:
        type: path
        default: /usr/bin/python3
        description: Python 3.8 or newer for the data keeper.
      horaedb_data_keeper_install_dir:
        type: path
        default: /opt/horaedb-data-keeper
        description: Directory for the data keeper's program.
      horaedb_wal_limit_mib:
        type: int
        description:
          - The data keeper flushes all tables after this many MiB of new WAL.
          - The default is 64, or 1/32 of HoraeDB's memory if that is less.
  restart:
    short_description: Restarts a HoraeDB data node
    description:
      - Waits until the rest of the cluster is healthy, restarts the data node, and waits until it has its shards again.
      - If the node isn't back within 4 s, the role moves HoraeMeta's leadership, because a new leader doesn't expire nodes from which it has had no heartbeat.
        With a single member, it restarts that member while the data node is down.
      - Use it with C(serial) 1. If the new generation doesn't become ready, the role restores the previous one.
    options: *options
