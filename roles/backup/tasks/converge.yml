---
# plugins/module_utils/procedures/backups.py
- name: Remove the backup timers
  horaedb.cluster.procedure: {name: unschedule_backups, options: {in_cluster: true}}
  when: horaedb_backup_repository is falsy

- name: Schedule the backups
  when: horaedb_backup_repository is truthy
  block:
    - name: Install restic
      ansible.builtin.import_tasks: restic.yml

    - name: Open the repository
      horaedb.cluster.procedure:
        name: open_repository
        options:
          seconds: "{{ 60 * lookup('horaedb.cluster.run', 'backup_minutes') }}"
          same_disk: "{{ horaedb_data_backup_same_disk | default(false) | bool }}"
          take: "{{ horaedb_backup_take_repository | default('') }}"
          # A copy of a cluster reads the original's repository.
          may_skip: "{{ __backup_plan is defined }}"
        restic_environment: "{{ lookup('horaedb.cluster.run', 'restic_environment') }}"
      register: __backup_repository
      run_once: true

    - name: Install the timers and save once
      horaedb.cluster.procedure:
        name: schedule_backups
        options: "{{ lookup('horaedb.cluster.run', 'backup_timers') | combine({'save_now': save_now}) }}"
        restic_environment: "{{ lookup('horaedb.cluster.run', 'restic_environment') }}"
      vars: {save_now: "{{ __backup_plan.copies | default([]) | length > 0 or __backup_repository is changed }}"}
      when: __backup_repository.is_foreign is not defined
