---
# Waits for the cluster. A hung member that no keeper has ended is ended on its own host, and the wait starts again, because its successor may hang as
# well. One member is ended at most six times in a row within ten minutes.
- name: Wait until the cluster is healthy{{ ", test it and release the lock" if operation_prove else "" }}
  horaedb.cluster.cluster_ready:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    scope: "{{ operation_scope }}"
    without: "{{ operation_without | default(omit, true) }}"
    later: "{{ operation_later }}"
    away: "{{ preflight_result.away | default([]) + operation_away }}"
    expect: "{{ operation_expect }}"
    settled: "{{ operation_settled }}"
    restarted: "{{ lookup('horaedb.cluster.run', 'restarted_nodes') }}"
    timeout: "{{ operation_timeout }}"
    stable: "{{ 1 if operation_prove and lookup('horaedb.cluster.run', 'is_unchanged') else omit }}"
    prove: "{{ operation_prove }}"
    flush_all: "{{ operation_goes_on }}"
    login: "{{ lookup('horaedb.cluster.run', 'login') if operation_prove else omit }}"
    damaged: "{{ lookup('horaedb.cluster.run', 'by_host', 'operation_checked_files', 'damaged') if operation_prove else omit }}"
    record: "{{ operation_prove }}"
    operation: "{{ preflight_result.operation if operation_prove and not operation_goes_on else omit }}"
    now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
    before: "{{ lookup('horaedb.cluster.run', 'daemons', 'before') if operation_prove else omit }}"
    after: "{{ lookup('horaedb.cluster.run', 'daemons', 'after') if operation_prove else omit }}"
  register: operation_wait_ready
  failed_when: operation_wait_ready is failed and not operation_wait_ready.hung | default([])

- name: Retry the wait
  ansible.builtin.include_tasks: wait_again.yml
  when: operation_wait_ready.hung | default([]) | length > 0
