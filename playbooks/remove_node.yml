---
# Removes a data node from a cluster with dynamic topology:  --limit db4   Remove its host from the group horaedb afterwards.
# A data node can't be drained. Its shards are unavailable for about 14 s, until the other nodes have them.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Check that the data node can be removed, groups: [horaedb], role: horaedb, tasks: check_removal, only_checks: true}

- ansible.builtin.import_playbook: steps/one_at_a_time.yml
  vars:
    __step: {name: Remove the data node, groups: [horaedb], role: horaedb, tasks: remove_data_node}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Release the operation lock, groups: [horaedb], role: operation, tasks: release_lock}
