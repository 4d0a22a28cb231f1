---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data.
- name: Remove the shard keeper
  horaedb.cluster.daemon:
    name: horaedb-shard-keeper
    state: absent
    root: "{{ shard_keeper_install_dir | normpath }}"
    files: "{{ __shard_keeper_derived.files }}"
    links: "{{ __shard_keeper_derived.links }}"
  register: shard_keeper_result

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths: ["{{ shard_keeper_state_dir | normpath }}"]
    operation_data_user: "{{ shard_keeper_user }}"
    operation_kept: "{{ shard_keeper_result.kept | default([]) }}"
    __operation_removal:
      daemon: horaedb-shard-keeper
      log_dir: "{{ shard_keeper_log_dir | normpath }}"
      steps: "{{ shard_keeper_result.steps | default([]) }}"
