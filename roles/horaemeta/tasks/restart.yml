---
# The entry point for your own plays. Use `serial: 1`, leader last.
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: horaemeta}

- name: Stage HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaemeta_state: staged}

- name: Restart the member
  ansible.builtin.import_tasks: restart_member.yml
