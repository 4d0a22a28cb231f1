---
# Restarts changed daemons, one host at a time, the leader last. Each step runs roles/ROLE/tasks/TASKS.yml.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Select the daemons to restart, groups: [horaemeta, horaedb], role: operation, tasks: choose_restarts}

- ansible.builtin.import_playbook: one_at_a_time.yml
  vars:
    __step: {name: Restart the members, groups: [horaemeta_to_restart], role: horaemeta, tasks: restart_member}

# A data node may lose its shard locks while members restart. Only its own restart restores its shards, so it is restarted before the other nodes.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Order the data nodes, groups: [horaedb_to_restart], role: operation, tasks: order_nodes}

- ansible.builtin.import_playbook: one_at_a_time.yml
  vars:
    __step: {name: Restart the data nodes, groups: [horaedb_in_order], role: horaedb, tasks: restart_data_node}
