---
- name: Run preflight
  ansible.builtin.include_tasks: for_role.yml
  vars: {__preflight_caller: preflight}
