---
# Preflight must have run. A changed keeper is restarted at once, because this doesn't affect data nodes or clients.
- name: Apply the shard keeper's desired state
  horaedb.cluster.daemon:
    name: horaedb-shard-keeper
    state: "{{ shard_keeper_enabled | bool | ternary('restarted', 'absent') }}"
    root: "{{ shard_keeper_install_dir | normpath }}"
    user: "{{ shard_keeper_user }}"
    group: "{{ shard_keeper_user }}"
    executable: "{{ shard_keeper_executable | normpath }}"
    packages:
      - name: "{{ shard_keeper_package }}"
        provides: "{{ shard_keeper_executable | normpath }}"
    configs: "{{ __shard_keeper_derived.configs }}"
    # Test the program with the host's Python. -B keeps bytecode files out of the generation.
    checks:
      - ["{{ shard_keeper_executable | normpath }}", -B, "@dir@/shard_keeper.pyz", --config, "@dir@/keeper.json", --check]
    environment: "{{ __shard_keeper_derived.environment }}"
    unit: "{{ __shard_keeper_unit | horaedb.cluster.service_unit }}"
    files: "{{ __shard_keeper_derived.files }}"
    links: "{{ __shard_keeper_derived.links }}"
    ports: ["{{ shard_keeper_port | int }}"]
    bind: "{{ '0.0.0.0' if preflight_result.monitoring | default({}) else '127.0.0.1' }}"
    ready:
      kind: http
      url: http://127.0.0.1:{{ shard_keeper_port | int }}/
    ready_timeout: "{{ shard_keeper_ready_timeout | int }}"
    log: "{{ __shard_keeper_unit.log }}"
    keep: "{{ shard_keeper_keep_generations | int }}"
  register: shard_keeper_result
