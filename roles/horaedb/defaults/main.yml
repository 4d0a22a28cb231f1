---
# No expressions: preflight reads this file directly (plugins/plugin_utils/inventory/variables.py).
# null means: derived from the inventory.

# Digest of the program in horaedb_binary, which must be set: a file on the controller, an http(s) URL (which requires this digest), an image, or a
# list of them.
horaedb_checksum: null
# Path of the program in an image.
horaedb_image_binary: /usr/bin/horaedb-server
# binary: systemd runs the program. podman or docker: the engine runs the image in horaedb_binary under the same unit.
horaedb_install_method: binary
# Additional options for the engine's `run` command, such as a volume with certificates.
horaedb_engine_options: []
# Version of the program, which determines the valid configuration keys.
horaedb_version: 2.1.0
# Whether the binary was built with the feature wal-rocksdb; the 2.1.0 release was not.
horaedb_wal_rocksdb_built: false

# The cluster's hosts, and the address at which members and data nodes reach this host (HORAEDB_SERVER_ADDR, without a port).
horaedb_group: horaedb
horaedb_address: null
horaedb_server_addr: null
horaedb_bind_addr: 0.0.0.0

horaedb_http_port: 5440
horaedb_grpc_port: 8831
horaedb_mysql_port: 3307
horaedb_postgresql_port: 5433

# proxy: haproxy on every data node, in front of all members. direct: the only member. Or the http:// URL of a load balancer.
horaedb_meta_endpoint: proxy
horaedb_cluster_name: null
horaedb_etcd_root_path: null

# [analytic.storage.object_store] and [analytic.wal] of the configuration file. Local storage uses the data directory.
horaedb_object_store:
  type: Local
horaedb_wal:
  type: Local

# Age at which the rows of new tables expire, such as 90d. null: HoraeDB's 7 days.
horaedb_retention: null
# Any other key of HoraeDB's configuration file. It overrides derived values; null removes a key.
horaedb_settings: {}
# Environment variables of the process. They OVERRIDE the configuration file. Preflight checks them.
horaedb_environment: {}
# Name and password of each user, from a vault. With at least one user, HoraeDB requires a login for HTTP and gRPC.
horaedb_users: {}

horaedb_data_dir: /var/lib/horaedb
horaedb_log_dir: /var/log/horaedb
horaedb_config_dir: /etc/horaedb
horaedb_install_dir: /opt/horaedb
horaedb_user: horaedb
horaedb_keep_generations: 3

# Seconds. A restarted node has its shards back after 4 to 5; 30 is the shard lock's TTL.
horaedb_ready_timeout: 60
horaedb_stop_timeout: 30
horaedb_limit_nofile: 65536
# Takes the process out of the host's user namespace; not possible inside most containers.
horaedb_private_users: true
# Further [Service] lines of the unit, such as MemoryMax.
horaedb_service_options: {}

# The service that protects a local WAL and its tables from a power cut (docs/power.md).
horaedb_data_keeper_enabled: true
horaedb_data_keeper_executable: /usr/bin/python3
horaedb_data_keeper_install_dir: /opt/horaedb-data-keeper
# The data keeper flushes all tables after this much new WAL. null: 64, or less with little memory.
horaedb_wal_limit_mib: null
