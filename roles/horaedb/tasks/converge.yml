---
# The data keeper starts and stops with HoraeDB. A changed keeper is restarted at once, because this doesn't affect HoraeDB.
- name: Apply the data keeper's desired state
  horaedb.cluster.daemon:
    name: horaedb-data-keeper
    state: "{{ 'attached' if horaedb_data_keeper_enabled | bool and __horaedb_state != 'absent' else 'absent' }}"
    root: "{{ horaedb_data_keeper_install_dir | normpath }}"
    user: "{{ horaedb_user }}"
    group: "{{ horaedb_user }}"
    executable: &python "{{ horaedb_data_keeper_executable | normpath }}"
    packages:
      - {name: python3, provides: *python}
    configs: "{{ __horaedb_keeper.configs }}"
    checks:
      - [*python, -IBS, "@dir@/data_keeper.pyz", --help]
    unit: "{{ __horaedb_keeper.unit }}"
    files: "{{ __horaedb_keeper.files }}"
    keep: "{{ horaedb_keep_generations | int }}"
  register: horaedb_data_keeper_result
  when: &has_local_wal __horaedb_state != 'stopped' and not __horaedb_beside_former and lookup('horaedb.cluster.run', 'node').wal == 'Local'
  vars:
    __horaedb_keeper: "{{ lookup('horaedb.cluster.run', 'data_keeper', horaedb_data_keeper_executable | normpath, horaedb_private_users | bool) }}"

# They would keep the space of every file that HoraeDB deletes.
- name: Delete the links of a disabled data keeper
  horaedb.cluster.procedure: {name: remove_kept_files}
  when: [not horaedb_data_keeper_enabled | bool, *has_local_wal]

# Installs HoraeDB's program, configuration and unit, and starts it unless it is running. A running process keeps its old files until its restart.
# plugins/action/daemon.py fetches the binary and sends it to the host. There, plugins/module_utils/service/apply.py installs and starts it.
- name: Apply HoraeDB's desired state
  horaedb.cluster.daemon:
    name: horaedb
    # A restore must not start a data node before it has its files.
    state: "{{ 'staged' if __horaedb_state == 'started' and inventory_hostname in preflight_result.held_nodes | default([]) else __horaedb_state }}"
    downgrade: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_allow_downgrade') | default(false, true) | bool }}"
    root: "{{ horaedb_install_dir | normpath }}"
    user: "{{ horaedb_user }}"
    group: "{{ horaedb_user }}"
    binary: "{{ __horaedb_parts.binary if horaedb_install_method | lower == 'binary' else omit }}"
    image: "{{ __horaedb_parts.image if horaedb_install_method | lower != 'binary' else omit }}"
    product: HoraeDB
    configs: "{{ [__horaedb_parts.config] + lookup('horaedb.cluster.run', 'users_configs') }}"
    environment: "{{ horaedb_environment }}"
    unit: "{{ __horaedb_parts.unit | horaedb.cluster.service_unit }}"
    files: >-
      {{ __horaedb_parts.files | horaedb.cluster.host_files + preflight_host.variable_records.horaedb | default([])
         + ([] if __horaedb_beside_former else lookup('horaedb.cluster.run', 'drop_in', 'horaedb')) }}
    links: "{{ [] if __horaedb_beside_former else [{'path': horaedb_config_dir | normpath ~ '/horaedb.toml', 'target': '@current@/horaedb.toml'}] }}"
    ports: "{{ lookup('horaedb.cluster.run', 'node').ports.values() | list }}"
    paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') + [horaedb_log_dir | normpath] }}"
    start_after: {kind: leader, topology: &topology "{{ lookup('horaedb.cluster.run', 'topology') }}"}
    # For the reasons, see plugins/module_utils/procedures/context.py.
    crashes: 6
    min_age: 30
    ready: {kind: node, topology: *topology, host: "{{ inventory_hostname }}"}
    ready_timeout: "{{ horaedb_ready_timeout | int }}"
    log: &log "{{ horaedb_log_dir | normpath }}/horaedb.log"
    keep: "{{ horaedb_keep_generations | int }}"
  register: horaedb_result
  vars:
    __horaedb_parts:
      config:
        name: horaedb.toml
        content: >-
          {{ lookup('horaedb.cluster.run', 'memory_comment') ~ lookup('horaedb.cluster.run', 'topology')
             | horaedb.cluster.horaedb_config(inventory_hostname, horaedb_settings, horaedb_object_store, horaedb_wal, lookup('horaedb.cluster.run', 'memory'))
             | horaedb.cluster.to_toml }}
      binary:
        <<: &source {src: "{{ horaedb_binary }}", checksum: "{{ horaedb_checksum }}", version_command: [-V]}
        name: horaedb-server
        image_path: "{{ horaedb_image_binary }}"
        hint: It is set by horaedb_binary and horaedb_checksum.
      image:
        <<: *source
        engine: "{{ horaedb_install_method | lower }}"
        program: "{{ horaedb_image_binary }}"
        hint: >-
          The variables are horaedb_binary, horaedb_checksum and horaedb_image_binary, and for a login horaedb_cluster_registry_username and
          horaedb_cluster_registry_password.
      unit:
        description: HoraeDB data node of {{ preflight_result.topology.cluster }}
        after: [horaedb-meta-proxy.service]
        # After 8 % of clean stops the process panics while it exits, without losing a row.
        success_exit_status: [1]
        user: "{{ horaedb_user }}"
        group: "{{ horaedb_user }}"
        command: "{{ '@dir@/horaedb-server' if horaedb_install_method | lower == 'binary' else horaedb_image_binary }} --config @dir@/horaedb.toml"
        writable: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
        directory: "{{ '@dir@' if horaedb_users else '' }}"
        log: *log
        stop_timeout: "{{ horaedb_stop_timeout | int }}"
        limit_nofile: "{{ horaedb_limit_nofile | int }}"
        private_users: "{{ horaedb_private_users | bool }}"
        extra: "{{ dict(horaedb_service_options | dictsort) }}"
        container: >-
          {{ none if horaedb_install_method | lower == 'binary'
             else dict(engine=horaedb_install_method | lower, name='horaedb', environment=horaedb_environment | list,
                       options=lookup('horaedb.cluster.run', 'users_volumes') + horaedb_engine_options) }}
      files:
        name: horaedb
        user: "{{ horaedb_user }}"
        data_dirs: "{{ [] if __horaedb_beside_former else lookup('horaedb.cluster.run', 'data_dirs') }}"
        log_dir: "{{ horaedb_log_dir | normpath }}"
