---
# Runs before a playbook changes anything. Repeated calls in the same run renew the lock. The task also reads the state of the cluster. The role
# preflight evaluates this state, and releases the lock if it refuses the run. Overview: plugins/module_utils/records/operation_lock.py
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
