---
# plugins/module_utils/procedures/restart_member.py
- name: Restart the member
  horaedb.cluster.procedure:
    name: restart_member
    options:
      force: "{{ operation_restart_all | default(false) | bool }}"
  register: horaemeta_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined
