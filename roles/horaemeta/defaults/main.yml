---
# No expressions: preflight reads this file directly (plugins/plugin_utils/inventory/variables.py).
# null means: derived from the inventory.

# Digest of the program in horaemeta_binary, which must be set: a file on the controller, an http(s) URL (which requires this digest), an image, or a
# list of them.
horaemeta_checksum: null
# Path of the program in an image.
horaemeta_image_binary: /usr/bin/horaemeta-server
# binary: systemd runs the program. podman or docker: the engine runs the image in horaemeta_binary under the same unit.
horaemeta_install_method: binary
# Additional options for the engine's `run` command, such as a volume with certificates.
horaemeta_engine_options: []
# Version of the program, which determines the valid configuration keys.
horaemeta_version: 2.1.0

# The cluster's hosts.
horaemeta_group: horaemeta
horaemeta_address: null
horaemeta_node_name: null

# The cluster that the first leader creates, with the names of upstream's guide. They don't change an existing cluster.
horaemeta_default_cluster_name: defaultCluster
horaemeta_default_cluster_node_count: null
horaemeta_default_cluster_shard_total: 8
horaemeta_topology_type: static
horaemeta_storage_root_path: /horaedb

horaemeta_http_port: 8080
horaemeta_client_port: 2379
horaemeta_peer_port: 2380

# Any other key of HoraeMeta's configuration file. It overrides derived values; null removes a key.
horaemeta_settings: {}
# Environment variables of the process. They OVERRIDE the configuration file. Preflight checks them.
horaemeta_environment: {}

horaemeta_data_dir: /var/lib/horaemeta
horaemeta_log_dir: /var/log/horaemeta
horaemeta_config_dir: /etc/horaemeta
horaemeta_install_dir: /opt/horaemeta
horaemeta_user: horaemeta
horaemeta_keep_generations: 3
# upgrade.yml saves HoraeMeta's metadata there, on every member, before the first process stops.
horaemeta_snapshot_dir: /var/backups/horaemeta
horaemeta_snapshot_keep: 10

# Seconds. etcd itself waits 60 s for its peers at the first start.
horaemeta_ready_timeout: 90
horaemeta_stop_timeout: 30
horaemeta_limit_nofile: 65536
# Takes the process out of the host's user namespace; not possible inside most containers.
horaemeta_private_users: true
# Further [Service] lines of the unit, such as MemoryMax.
horaemeta_service_options: {}
