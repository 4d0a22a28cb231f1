---
# Plain values only: the model reads them too, in plays without this role (plugins/plugin_utils/inventory/variables.py).
shard_keeper_enabled: true
# Seconds of a data node's silence after which the leadership is moved. HoraeMeta forgets it 10 s after its last heartbeat.
shard_keeper_silence: 2.5
# Replaces shard_keeper_silence in three cases: a playbook holds the operation lock, the cluster has one member, or the node recently caused a move.
shard_keeper_silence_locked: 6.0
shard_keeper_repair: true
shard_keeper_port: 12380
shard_keeper_package: python3
shard_keeper_executable: /usr/bin/python3
shard_keeper_install_dir: /opt/horaedb-shard-keeper
shard_keeper_state_dir: /var/lib/horaedb-shard-keeper
shard_keeper_log_dir: /var/log/horaedb-shard-keeper
shard_keeper_user: horaedb-keeper
shard_keeper_keep_generations: 3
shard_keeper_ready_timeout: 30
# The keeper has a thread for each data node and for each member.
shard_keeper_memory_max: 256M
shard_keeper_cpu_quota: 50%
shard_keeper_tasks_max: 1024
shard_keeper_private_users: true
