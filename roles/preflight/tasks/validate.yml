---
# Preflight has four stages: inventory, hosts, lock, cluster. test_hosts.yml follows for new hosts, remote storage and a file of users.

# 1. The inventory, before any connection.
- name: Validate the inventory
  horaedb.cluster.topology_check:
    live: false
    deploy: "{{ not preflight_only_stops }}"
    variables: true
    brief: "{{ __preflight_brief | default(preflight_take_lock) }}"
    repair: "{{ preflight_repair }}"
  register: __preflight_inventory
  run_once: true
  any_errors_fatal: true

# 2. The hosts. Each has to answer before any host is changed.
- name: Check every host
  horaedb.cluster.host_check:
    packages: "{{ not preflight_only_stops }}"
    topology: "{{ __preflight_inventory.topology_json }}"
  register: preflight_host
  any_errors_fatal: true

# These findings need no lock.
- name: Validate the inventory against its hosts
  horaedb.cluster.topology_check:
    live: false
    deploy: "{{ not preflight_only_stops }}"
    variables: true
    brief: "{{ __preflight_brief | default(preflight_take_lock) }}"
    states: "{{ lookup('horaedb.cluster.run', 'by_host', 'preflight_host', 'state') }}"
    repair: "{{ preflight_repair }}"
  register: preflight_result
  run_once: true
  any_errors_fatal: true
  when: preflight_take_lock

# 3. The lock.
- name: Acquire the operation lock
  # An include, because a skipped task would overwrite its earlier result.
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: acquire_lock}
  when: preflight_take_lock
  run_once: true

# 4. The cluster.
- name: Validate the cluster
  ansible.builtin.import_tasks: validate_cluster.yml

# The successor of a hung leader may hang as well.
- name: Remove obstacles to the validation
  ansible.builtin.include_tasks: remove_obstacle.yml
  loop: "{{ ['hung', 'hung', 'hung', 'start_over', 'unseen'] if preflight_result.hung or preflight_result.start_over or preflight_result.unseen else [] }}"
  loop_control: {loop_var: __preflight_obstacle}
  run_once: true
