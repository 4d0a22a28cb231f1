---
# After a restore, HoraeMeta and the data nodes may disagree about which tables exist.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Complete an interrupted metadata restore, groups: [horaemeta], role: horaemeta, tasks: resume_restore}

- ansible.builtin.import_playbook: one_at_a_time.yml
  vars:
    __step: {name: Reconcile the tables of HoraeMeta and the data nodes, groups: [horaedb], role: horaedb, tasks: reconcile_tables, hooks: false}

- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Mark the restore as complete, groups: [horaemeta], role: horaemeta, tasks: end_restore}
