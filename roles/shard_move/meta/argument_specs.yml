---
argument_specs:
  main:
    short_description: Moves shards between the data nodes of a static cluster
    description:
      - Runs on one host for the whole cluster. It ends an interrupted move, plans the next moves, and runs them one at a time. See docs/scaling.md.
      - Requires the lock and the topology of the role preflight (C(preflight_result)). docs/inputs.md describes C(horaedb_shard_moves),
        C(horaedb_transfer_limit) and C(horaedb_transfer_port).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - ansible.builtin.import_playbook: horaedb.cluster.steps.preflight_and_lock
        vars: {ansible_become: true}
      - hosts: horaemeta[0]
        become: true
        roles: [horaedb.cluster.shard_move]
      - ansible.builtin.import_playbook: horaedb.cluster.steps.verify
        vars: {ansible_become: true}
    options:
      shard_move_leaving:
        description: Data nodes that give all their shards away.
        type: list
        elements: str
        default: []
