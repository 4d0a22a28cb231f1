---
# Calls acquire_lock in plugins/module_utils/records/operation_lock.py, which describes the lock from here to its release.
# The task also reads the state of the cluster for preflight, which runs it before any change.
- name: Acquire the operation lock and read the cluster
  horaedb.cluster.operation:
    state: begun
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
  register: operation_acquired_lock
  delegate_to: "{{ lookup('horaedb.cluster.run', 'admitted_host') or omit }}"
  run_once: true
  any_errors_fatal: true
  # The lock doesn't count as a change.
  changed_when: false
