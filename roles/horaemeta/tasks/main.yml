---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: horaemeta}

- name: Converge HoraeMeta
  ansible.builtin.import_tasks: converge.yml

- name: Report a staged change
  horaedb.cluster.show:
    text: >-
      {{ inventory_hostname }}: the change of HoraeMeta is only staged. To apply it, end the playbook with an import of horaedb.cluster.site, and run it
      without --tags.
  when: horaemeta_result.stale | default(false)
