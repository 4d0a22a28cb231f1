---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data.
- name: Remove the snapshot timer
  ansible.builtin.import_tasks: unschedule_snapshots.yml

- name: Remove HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaemeta_state: absent

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths: ["{{ horaemeta_data_dir | normpath }}"]
    operation_data_user: "{{ horaemeta_user }}"
    operation_kept: "{{ horaemeta_result.kept | default([]) }}"
    __operation_removal:
      daemon: horaemeta
      log_dir: "{{ horaemeta_log_dir | normpath }}"
      snapshot_dir: "{{ horaemeta_snapshot_dir | normpath }}"
      # For work on the host's data, and for the time without a cluster.
      locks: [/run/horaedb-data.lock, /run/horaedb.cluster]
      steps: "{{ horaemeta_result.steps | default([]) }}"
