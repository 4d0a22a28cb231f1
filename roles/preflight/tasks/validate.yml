---
# On the controller, before any connection.
- name: Validate the inventory
  horaedb.cluster.topology_check:
    live: false
    deploy: "{{ not preflight_only_stops }}"
    variables: true
    brief: "{{ __preflight_brief | default(preflight_take_lock) }}"
    repair: "{{ preflight_repair }}"
  run_once: true
  any_errors_fatal: true

# Every host has to answer before any host is changed.
- name: Check every host
  horaedb.cluster.host_check:
    packages: "{{ not preflight_only_stops }}"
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

- name: Acquire the operation lock and validate the cluster
  ansible.builtin.import_tasks: validate_cluster.yml

- name: Resolve open points and validate again
  ansible.builtin.include_tasks: validate_again.yml
  when: "[preflight_result.hung, preflight_result.start_over, preflight_result.unseen] is any"
  run_once: true
