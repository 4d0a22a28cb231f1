---
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Select the hosts for the downtime, groups: [horaemeta, horaedb], role: operation, tasks: choose_downtimes, only_checks: true}

- ansible.builtin.import_playbook: one_at_a_time.yml
  vars:
    __step: {name: Run the maintenance on one host at a time, groups: [horaedb_to_take_out], role: maintenance, tasks: main}
