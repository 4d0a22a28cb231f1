---
# Stops the whole cluster, for example before a power cut: it flushes all data nodes, then stops the data nodes, then the members.
# A reboot or start.yml starts the cluster again.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_only_stops: true}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Refuse to stop a part of the cluster, groups: [horaemeta, horaedb], role: operation, tasks: assert_whole_run}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Flush and stop the data nodes, groups: [horaedb], role: horaedb, tasks: stop}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Stop the members, groups: [horaemeta], role: horaemeta, tasks: stop}
