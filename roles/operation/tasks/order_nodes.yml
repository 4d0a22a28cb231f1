---
- name: Find data nodes with missing shards
  horaedb.cluster.cluster_info:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    settle: 5
  register: __operation_cluster
  run_once: true
  when: groups['horaedb_to_restart'] | length > 1

- name: Order the data nodes
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: horaedb_in_order
  loop: "{{ (chosen | select('in', lacking)) + (chosen | reject('in', lacking)) }}"
  changed_when: false
  vars:
    chosen: "{{ groups['horaedb_to_restart'] }}"
    lacking: "{{ (__operation_cluster.summary | default({'nodes': {}})).nodes | dict2items | selectattr('value.lacks') | map(attribute='key') | list }}"
