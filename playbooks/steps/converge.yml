---
# On all hosts in parallel, because new members only wait for each other for a limited time. Running daemons aren't restarted here.
# The first election of a new cluster takes 4 s or more, in which the other daemons are installed. Members that return with their data need a leader,
# because later steps read the shard map.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step:
      name: Install and configure the members
      groups: [horaemeta]
      role: horaemeta
      tasks: converge
      ready: "{{ 'leader' if preflight_result.lives or preflight_host.state.member_holds | default(true) else 'port' }}"

- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step:
      name: Install and configure the proxies
      groups: [horaedb]
      role: meta_proxy
      tasks: converge
      ready: "{{ 'leader' if preflight_result.lives or preflight_host.state.node_holds | default(true) else 'port' }}"

- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Install and configure the data nodes, groups: [horaedb], role: horaedb, tasks: converge}

- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Install and configure the shard keepers, groups: [horaemeta], role: shard_keeper, tasks: converge}
