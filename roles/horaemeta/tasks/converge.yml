---
# Stages HoraeMeta's program, configuration and unit, and starts it unless it is running. A running process keeps its generation until its restart.
# plugins/action/daemon.py fetches the binary and sends it to the host. There, plugins/module_utils/service/apply.py installs and starts it.
- name: Apply HoraeMeta's desired state
  horaedb.cluster.daemon:
    name: horaemeta
    state: "{{ __horaemeta_state }}"
    downgrade: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_allow_downgrade') | default(false, true) | bool }}"
    root: "{{ horaemeta_install_dir | normpath }}"
    user: "{{ horaemeta_user }}"
    group: "{{ horaemeta_user }}"
    binary: "{{ __horaemeta_parts.binary if horaemeta_install_method | lower == 'binary' else omit }}"
    image: "{{ __horaemeta_parts.image if horaemeta_install_method | lower != 'binary' else omit }}"
    product: HoraeMeta
    configs:
      - name: horaemeta.toml
        content: >-
          {{ lookup('horaedb.cluster.run', 'topology') | horaedb.cluster.horaemeta_config(inventory_hostname, horaemeta_settings | combine(__horaemeta_joining))
             | horaedb.cluster.to_toml }}
    environment: "{{ horaemeta_environment }}"
    unit: "{{ __horaemeta_parts.unit | horaedb.cluster.service_unit }}"
    files: >-
      {{ __horaemeta_parts.files | horaedb.cluster.host_files + preflight_host.variable_records.horaemeta | default([])
         + ([] if __horaemeta_beside_former else lookup('horaedb.cluster.run', 'drop_in', 'horaemeta')) }}
    links: "{{ [] if __horaemeta_beside_former else [{'path': horaemeta_config_dir | normpath ~ '/horaemeta.toml', 'target': '@current@/horaemeta.toml'}] }}"
    ports: "{{ lookup('horaedb.cluster.run', 'member').ports.values() | list }}"
    paths: ["{{ horaemeta_data_dir | normpath }}", "{{ horaemeta_log_dir | normpath }}"]
    ready: "{{ __horaemeta_parts.ready[__horaemeta_ready | default('leader')] }}"
    ready_timeout: "{{ horaemeta_ready_timeout | int }}"
    log: &log "{{ horaemeta_log_dir | normpath }}/horaemeta.log"
    keep: "{{ horaemeta_keep_generations | int }}"
  register: horaemeta_result
  vars:
    __horaemeta_parts:
      binary:
        <<: &source {src: "{{ horaemeta_binary }}", checksum: "{{ horaemeta_checksum }}", version_command: [--version]}
        name: horaemeta-server
        image_path: "{{ horaemeta_image_binary }}"
        hint: It is set by horaemeta_binary and horaemeta_checksum.
      image:
        <<: *source
        engine: "{{ horaemeta_install_method | lower }}"
        program: "{{ horaemeta_image_binary }}"
        hint: >-
          The variables are horaemeta_binary, horaemeta_checksum and horaemeta_image_binary, and for a login horaedb_cluster_registry_username and
          horaedb_cluster_registry_password.
      unit:
        description: HoraeMeta member of {{ preflight_result.topology.cluster }}
        user: "{{ horaemeta_user }}"
        group: "{{ horaemeta_user }}"
        command: >-
          {{ '@dir@/horaemeta-server' if horaemeta_install_method | lower == 'binary' else horaemeta_image_binary }} --config @dir@/horaemeta.toml
        writable: ["{{ horaemeta_data_dir | normpath }}"]
        log: *log
        stop_timeout: "{{ horaemeta_stop_timeout | int }}"
        limit_nofile: "{{ horaemeta_limit_nofile | int }}"
        private_users: "{{ horaemeta_private_users | bool }}"
        extra: "{{ dict(horaemeta_service_options | dictsort) }}"
        container: >-
          {{ none if horaemeta_install_method | lower == 'binary'
             else dict(engine=horaemeta_install_method | lower, name='horaemeta', environment=horaemeta_environment | list,
                       options=horaemeta_engine_options) }}
      files:
        name: horaemeta
        user: "{{ horaemeta_user }}"
        data_dirs: "{{ [] if __horaemeta_beside_former else [horaemeta_data_dir | normpath] }}"
        log_dir: "{{ horaemeta_log_dir | normpath }}"
      # A play that waits for the leader later selects `port` or `process`.
      ready:
        leader: {kind: member, topology: "{{ lookup('horaedb.cluster.run', 'topology') }}", host: "{{ inventory_hostname }}"}
        port: {kind: http, url: "{{ lookup('horaedb.cluster.run', 'member').peer_url }}/version"}
        process: {}
