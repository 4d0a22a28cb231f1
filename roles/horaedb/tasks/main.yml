---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: horaedb}

- name: Converge HoraeDB
  ansible.builtin.import_tasks: converge.yml

- name: Report a staged change
  horaedb.cluster.show:
    text: >-
      {{ inventory_hostname }}: the change of HoraeDB is only staged. An import of horaedb.cluster.site applies it, unless --tags leaves it out.
  when: horaedb_result.stale | default(false)
