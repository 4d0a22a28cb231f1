---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data.
- name: Remove the backup timers
  horaedb.cluster.procedure: {name: unschedule_backups}
  when: "'backup' in preflight_host.state.access | default([]) or horaedb_backup_repository is defined"

- name: Remove HoraeDB
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaedb_state: absent

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
    operation_data_user: "{{ horaedb_user }}"
    operation_kept: "{{ horaedb_result.kept | default([]) }}"
    __operation_removal:
      daemon: horaedb
      log_dir: "{{ horaedb_log_dir | normpath }}"
      locks: [/run/horaedb-data.lock, /run/horaedb-oom-count, /run/horaedb-out-of-memory.prom, /run/horaedb-disk-full.prom]
      steps: "{{ horaedb_data_keeper_result.steps | default([]) + horaedb_result.steps | default([]) }}"
