---
# __preflight_tested has the results of further checks: `hosts`, `storage`, `connections` or `users_files`.
- name: Validate the cluster
  horaedb.cluster.topology_check:
    deploy: true
    brief: "{{ __preflight_brief | default(preflight_take_lock) }}"
    acquired_lock: "{{ operation_acquired_lock if preflight_take_lock else omit }}"
    states: "{{ lookup('horaedb.cluster.run', 'by_host', 'preflight_host', 'state') | combine(__preflight_tested.hosts | default({})) }}"
    seen_again: "{{ __preflight_tested.hosts | default({}) | list }}"
    storage: "{{ __preflight_tested.storage | default({}) }}"
    connections: "{{ __preflight_tested.connections | default({}) }}"
    users_files: "{{ __preflight_tested.users_files | default({}) }}"
    downtimes: "{{ preflight_downtimes }}"
    repair: "{{ preflight_repair }}"
    restore: "{{ preflight_restore }}"
    recover: "{{ preflight_recover }}"
    only_stops: "{{ preflight_only_stops }}"
    start_over: "{{ preflight_start_over }}"
    replaced: "{{ preflight_replaced }}"
    moved: "{{ preflight_moved }}"
  register: preflight_result
  delegate_to: "{{ lookup('horaedb.cluster.run', 'admitted_host') or omit }}"
  run_once: true
  any_errors_fatal: true
