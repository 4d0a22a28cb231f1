---
- name: Prepare restic
  horaedb.cluster.procedure:
    name: find_restic
    options: {has_own_file: "{{ horaedb_backup_restic is defined }}"}

- name: Copy the operator's restic
  ansible.builtin.copy: {src: "{{ horaedb_backup_restic }}", dest: /opt/horaedb-backup/restic, mode: "0700"}
  when: horaedb_backup_restic is defined
