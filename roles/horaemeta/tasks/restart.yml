---
# The entry point for your own plays. Use `serial: 1`, leader last.
- name: Stage HoraeMeta
  ansible.builtin.import_tasks: stage.yml

- name: Restart the member
  ansible.builtin.import_tasks: restart_member.yml
