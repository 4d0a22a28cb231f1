---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data.
- name: Remove the snapshot timer
  ansible.builtin.import_tasks: unschedule_snapshots.yml

- name: Remove HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaemeta_state: absent

# Only the snapshots, because the directory may contain other files.
- name: Remove the snapshots
  ansible.builtin.command:
    argv: [sh, -c, 'rm -f "$1"/[0-9]*T[0-9]*Z.snapshot "$1"/restored && { rmdir "$1" 2>/dev/null || :; }', sh, "{{ horaemeta_snapshot_dir | normpath }}"]
    removes: "{{ horaemeta_snapshot_dir | normpath }}"
  when: horaedb_cluster_destroy_data | default(false) | bool

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths:
      - "{{ horaemeta_data_dir | normpath }}"
      - "{{ horaemeta_log_dir | normpath }}"
      # Lock files for work on the host's data and for the time without a cluster.
      - /run/horaedb-data.lock
      - /run/horaedb.cluster
    operation_data_user: "{{ horaemeta_user }}"
    operation_kept: "{{ horaemeta_result.kept | default([]) }}"
