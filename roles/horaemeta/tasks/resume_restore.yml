---
- name: Advance the table ids after a restore
  ansible.builtin.import_tasks: renumber_tables.yml

# The current leader would continue with the table ids that it read earlier.
- name: Move the leadership to another member
  horaedb.cluster.meta_leader: {topology: "{{ lookup('horaedb.cluster.run', 'topology') }}", state: moved}
  run_once: true
  when: preflight_result.topology.members | length > 1 and lookup('horaedb.cluster.run', 'by_host', 'horaemeta_renumbered', 'changed').values() is any
