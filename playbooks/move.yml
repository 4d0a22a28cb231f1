---
# Applies a new data directory, user, address or gRPC port, one host at a time. Then does the same as site.yml.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_moved: "{{ ansible_play_hosts_all }}", preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Select the hosts to move, groups: [horaemeta, horaedb], role: operation, tasks: choose_moves, only_checks: true}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- ansible.builtin.import_playbook: steps/one_at_a_time.yml
  vars:
    __step: {name: Move the members, groups: [horaemeta_to_move], role: horaemeta, tasks: move_member}

- ansible.builtin.import_playbook: steps/one_at_a_time.yml
  vars:
    __step: {name: Move the data nodes, groups: [horaedb_to_move], role: horaedb, tasks: move_data_node}

- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

- name: Wait for the shards of returned data nodes
  ansible.builtin.import_playbook: steps/settle_shards.yml

- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Save the metadata with the new addresses, groups: [horaemeta], role: horaemeta, tasks: snapshot}
  when: groups['horaemeta_to_move'] is defined or groups['horaedb_to_move'] is defined

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
