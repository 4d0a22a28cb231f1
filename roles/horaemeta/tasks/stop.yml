---
# Before the members stop, because the result is recorded in their etcd. Without a quorum, a recorded success would make this task fail.
- name: Release the operation lock
  horaedb.cluster.operation:
    state: ended
    result: "{{ 'ok' if preflight_result.lives else 'failed' }}"
    topology: "{{ preflight_result.topology_json }}"
    operation: "{{ preflight_result.operation }}"
  run_once: true

- name: Stop HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaemeta_state: stopped
