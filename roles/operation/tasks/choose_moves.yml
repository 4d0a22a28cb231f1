---
- name: Refuse to move without a quorum
  ansible.builtin.fail:
    msg: >-
      The members on {{ stopped | join(', ') }} are stopped or have no quorum, so nothing can be moved. Restore the former values, run horaedb.cluster.start,
      and then change the values again. No host has been touched.
  # Two members have no quorum while one of them is moved, and an interrupted run must be able to continue.
  when: preflight_result.moving | length > 0 and not preflight_result.lives and stopped | length > 2
  run_once: true
  vars:
    stopped: "{{ preflight_result.down | select('in', groups['horaemeta']) | list }}"

- name: Refuse several data nodes in dynamic topology
  ansible.builtin.fail:
    msg: >-
      In dynamic topology only one data node can be moved at a time, but the changes affect {{ nodes | join(', ') }}. HoraeDB may lose rows of a shard that
      returns to the same process (docs/storage.md). Change the variables of one host, run this playbook, and continue with the next. No host has been touched.
  when: preflight_result.topology.topology_type == 'dynamic' and nodes | length > 1
  run_once: true
  vars:
    moving: "{{ preflight_result.moving | selectattr('daemon', 'eq', 'horaedb') | map(attribute='host') | list }}"
    nodes: "{{ groups['horaedb'] | default([]) | select('in', moving + preflight_result.down) if moving else [] }}"

- name: Select the daemons to move
  ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
  loop: "{{ lookup('horaedb.cluster.run', 'moves') }}"
  loop_control: {label: "{{ item.host }}"}
  changed_when: false
