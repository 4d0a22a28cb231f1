---
# Calls release_lock in plugins/module_utils/records/operation_lock.py, after a failure and in playbooks without a final test.
# Otherwise the module cluster_ready calls it after the final test.
- name: Release the operation lock
  horaedb.cluster.operation:
    state: ended
    result: "{{ 'failed' if __operation_failures is defined else 'ok' }}"
    reason: "{{ __operation_failures.message | default('') }}"
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    operation: "{{ preflight_result.operation }}"
    now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
    before: "{{ lookup('horaedb.cluster.run', 'daemons', 'before') }}"
    after: "{{ lookup('horaedb.cluster.run', 'daemons', 'after') }}"
  register: __operation_end
  run_once: true
  # The lock doesn't count as a change.
  changed_when: false
  # Before the first deployment, the lock is a file on the host from which it was acquired.
  delegate_to: "{{ inventory_hostname if preflight_result.lives | default(true) else operation_acquired_lock.host | default(inventory_hostname) }}"
