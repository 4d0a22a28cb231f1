---
# plugins/module_utils/procedures/write_archive.py
- name: Write and verify the archive
  horaedb.cluster.procedure:
    name: write_archive
    options:
      path: "{{ horaedb_data_copy.archive | default(lookup('horaedb.cluster.run', 'archive'), true) }}"
      is_held: "{{ horaedb_data_copy is defined }}"
      is_written: "{{ horaedb_data_copy.archive | default(none) is not none }}"
      same_disk: "{{ horaedb_data_backup_same_disk | default(false) | bool }}"
      duration: &write_and_read "{{ 2 * horaedb_downtime_timeout | default(3600) | int }}"
  timeout: *write_and_read
