---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight}

- name: Converge the backups
  ansible.builtin.include_tasks: converge.yml
  when: horaedb_backup_repository is defined

- name: Report the missing repository
  horaedb.cluster.show: {text: "WARNING: horaedb_backup_repository isn't set, so no backup is scheduled."}
  when: horaedb_backup_repository is not defined
  run_once: true
