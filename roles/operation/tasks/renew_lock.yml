---
# Calls renew_lock in plugins/module_utils/records/operation_lock.py before ordinary tasks change a host. Procedures renew the lock themselves.
- name: Renew the operation lock
  horaedb.cluster.operation:
    state: step
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    operation: "{{ preflight_result.operation }}"
    now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
    name: "{{ operation_step }}"
    ttl: "{{ operation_lock_ttl }}"
