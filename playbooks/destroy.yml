---
# Removes programs, configuration and units from all hosts of a cluster:  -e horaedb_cluster_destroy=NAME OF THE CLUSTER
# With  -e horaedb_cluster_destroy_data=true  it also removes data, logs, snapshots and accounts. Data in an object store or Kafka stays.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_only_stops: true, preflight_start_over: true}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Confirm the removal of the cluster, groups: [horaemeta, horaedb], role: operation, tasks: confirm_removal, only_checks: true}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Remove the data nodes, groups: [horaedb], role: horaedb, tasks: remove}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Remove the proxies, groups: [horaedb], role: meta_proxy, tasks: remove}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Remove the shard keepers, groups: [horaemeta], role: shard_keeper, tasks: remove}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Remove the members, groups: [horaemeta], role: horaemeta, tasks: remove}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Remove the firewall rules, groups: [horaedb_with_access_rules], role: access, tasks: remove}
