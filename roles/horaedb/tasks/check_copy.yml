---
- name: Check that the data can be copied
  horaedb.cluster.data_copy:
    state: held
    paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
    archive: "{{ lookup('horaedb.cluster.run', 'archive') }}"
    same_disk: "{{ horaedb_data_backup_same_disk | default(false) | bool }}"
  check_mode: true
  changed_when: false
