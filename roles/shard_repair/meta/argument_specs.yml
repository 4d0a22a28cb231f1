---
argument_specs:
  main:
    short_description: Restores shards that HoraeMeta has forgotten
    description:
      - Runs on one host for the whole cluster. C(tasks_from) C(plan) finds the forgotten shards and their data nodes, from the assignment record, the
        operator's file (C(horaedb_assignment_file)) or the disks of the data nodes. C(tasks_from) C(restore) restores the shards. C(main) does both. See
        docs/repair.md.
      - Requires the lock and the topology of the role preflight (C(preflight_result)). docs/inputs.md describes C(horaedb_assignment_file) and
        C(horaedb_repair_from_evidence).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - ansible.builtin.import_playbook: horaedb.cluster.steps.preflight_and_lock
        vars: {ansible_become: true, preflight_repair: true}
      - hosts: horaemeta[0]
        become: true
        roles: [horaedb.cluster.shard_repair]
      - ansible.builtin.import_playbook: horaedb.cluster.steps.verify
        vars: {ansible_become: true}
    options: {}
