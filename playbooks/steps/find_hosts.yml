---
# The plays use the groups horaemeta and horaedb. Hosts of the groups in horaemeta_group and horaedb_group are added to them here.
# `localhost` is included so that this play also runs with an empty inventory.
- name: Find the hosts of the cluster
  hosts: all:localhost
  gather_facts: false
  # add_host fails under other strategies. The next play refuses a different strategy in the configuration.
  strategy: linear
  vars:
    __groups: "{{ ansible_play_hosts_all | horaedb.cluster.cluster_groups(hostvars) }}"
    __hosts:
      to_add: "{{ groups | horaedb.cluster.hosts_of_other_groups(horaemeta_group | default(__groups.members), horaedb_group | default(__groups.nodes)) }}"
      in_run: "{{ ansible_play_hosts_all | intersect(groups['horaemeta'] | default([]) + groups['horaedb'] | default([])) }}"
  tasks:
    # Usually there is nothing to do, and a skipped task takes as long as any other.
    - name: Use the groups horaemeta and horaedb
      ansible.builtin.meta: end_play
      when: not __groups.refusal and __hosts.to_add | length == 0 and __hosts.in_run | length > 0 and not ansible_skip_tags

    - name: Check the tags
      ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: refuse_tags}
      tags: always

    - name: Refuse several clusters
      horaedb.cluster.show: {text: "{{ __groups.refusal }}", refuse: true}
      when: __groups.refusal | length > 0
      run_once: true
      any_errors_fatal: true

    - name: Add hosts to the groups horaemeta and horaedb
      ansible.builtin.add_host:
        name: "{{ item.host }}"
        groups: "{{ item.group }}"
      loop: "{{ __hosts.to_add }}"
      changed_when: false

    - name: Refuse a run without a host of the cluster
      ansible.builtin.fail:
        msg: >-
          No host of the groups horaemeta and horaedb is in this run.
          {{ hostvars | horaedb.cluster.unread_inventory
             | default('Correct the inventory (-i) or --limit. If your groups have other names, set horaemeta_group and horaedb_group for all hosts.', true) }}
      when: __hosts.in_run | length == 0
      run_once: true
