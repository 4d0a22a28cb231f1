---
# Runs before each change of a host. Fails if another run has taken over the lock.
- name: Renew the operation lock
  horaedb.cluster.operation:
    state: step
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    operation: "{{ preflight_result.operation }}"
    now: "{{ lookup('horaedb.cluster.run', 'now') }}"
    name: "{{ operation_step }}"
    ttl: "{{ operation_lock_ttl }}"
