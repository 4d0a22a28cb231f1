---
# The snapshot contains the lock of the run that saved it, for example an upgrade. This run holds the lock file that is used without a cluster.
- name: Read the former holder of the lock
  horaedb.cluster.cluster_info: {topology: "{{ lookup('horaedb.cluster.run', 'topology') }}", journal: 1, settle: 20}
  register: __operation_cluster
  run_once: true

- name: Acquire the operation lock
  ansible.builtin.import_tasks: acquire_lock.yml
  vars:
    horaedb_cluster_break_lock: "{{ (__operation_cluster.operation or {}).id | default('') }}"
