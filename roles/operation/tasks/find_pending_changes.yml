---
- name: Check HoraeMeta
  ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
  check_mode: true
  when: preflight_result.topology.members | selectattr('host', 'equalto', inventory_hostname) | length > 0

- name: Check HoraeDB
  ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
  check_mode: true
  when: preflight_result.topology.nodes | selectattr('host', 'equalto', inventory_hostname) | length > 0

- name: Refuse pending changes
  ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: assert_no_pending_changes}
