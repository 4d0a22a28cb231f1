---
__shard_keeper_derived: >-
  {{ preflight_result | default({}) | horaedb.cluster.checked_topology(groups) | horaedb.cluster.keeper_config(inventory_hostname, {
    'port': shard_keeper_port | int,
    'silence': shard_keeper_silence | float,
    'silence_locked': shard_keeper_silence_locked | float,
    'repair': shard_keeper_repair | bool,
    'monitoring': preflight_result.monitoring | default({}),
    'user': shard_keeper_user,
    'state_dir': shard_keeper_state_dir | normpath,
    'log_dir': shard_keeper_log_dir | normpath,
  }) }}
__shard_keeper_unit:
  description: Keeps shards and leadership of {{ __shard_keeper_derived.config.cluster }}
  user: "{{ shard_keeper_user }}"
  group: "{{ shard_keeper_user }}"
  command: "{{ shard_keeper_executable | normpath }} -B @dir@/shard_keeper.pyz --config @dir@/keeper.json"
  writable: ["{{ shard_keeper_state_dir | normpath }}"]
  log: "{{ shard_keeper_log_dir | normpath }}/horaedb-shard-keeper.log"
  after: [horaemeta.service]
  stop_timeout: 10
  private_users: "{{ shard_keeper_private_users | bool }}"
  extra:
    RuntimeDirectory: horaedb-shard-keeper
    MemoryMax: "{{ shard_keeper_memory_max }}"
    CPUQuota: "{{ shard_keeper_cpu_quota }}"
    TasksMax: "{{ shard_keeper_tasks_max | int }}"
