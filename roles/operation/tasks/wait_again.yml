---
- name: End hung members
  ansible.builtin.import_tasks: end_hung_members.yml
  vars:
    operation_hung: "{{ operation_wait_ready.hung }}"

- name: Wait again
  ansible.builtin.import_tasks: wait_ready.yml
