---
- name: Install and start HoraeMeta
  ansible.builtin.import_tasks: converge.yml

- name: Advance the table ids
  ansible.builtin.import_tasks: renumber_tables.yml
