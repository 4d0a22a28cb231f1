---
# After a change of its client port, a member listens on both ports until every data node was restarted with the new one.
- ansible.builtin.import_playbook: one_at_a_time.yml
  vars:
    __step: {name: Close the members' former client ports, groups: [horaemeta_to_close_ports], role: horaemeta, tasks: close_former_port}

- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Offer HTTPS and remove former firewall rules, groups: [horaedb_with_access_rules], role: access, tasks: finish}
