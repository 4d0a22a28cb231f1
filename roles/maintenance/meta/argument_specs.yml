---
argument_specs:
  main:
    short_description: Takes a host out of service for maintenance, without losing a shard
    description:
      - Runs the maintenance of downtime.yml on one host. It stops the data node before the member and starts it after the member. After an interruption, run it
        again.
      - Requires the lock and the topology of the role preflight (C(preflight_result)). C(horaedb_downtime), C(horaedb_downtime_reboot),
        C(horaedb_downtime_command) and C(horaedb_downtime_timeout) select the work; docs/inputs.md describes them.
      - C(tasks_from) C(validate) checks these variables before any host is touched, C(tasks_from) C(validate_data_work) those for O(maintenance_data).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        The play must have one host, or C(serial) 1.
    examples: |
      - ansible.builtin.import_playbook: horaedb.cluster.steps.preflight_and_lock
        vars: {ansible_become: true}
      - hosts: horaedb[0]
        become: true
        vars: {horaedb_downtime_command: sync}
        roles: [horaedb.cluster.maintenance]
      - ansible.builtin.import_playbook: horaedb.cluster.steps.verify
        vars: {ansible_become: true}
    options:
      maintenance_data:
        type: str
        choices: ["", save, restore, forget]
        default: ""
        description:
          - The work on a data node's data during its downtime. V(save) saves a copy (C(horaedb_data_backup_dir)), V(restore) restores one
            (C(horaedb_data_restore_from)), and V(forget) deletes the metadata of the tables on a lost disk.
