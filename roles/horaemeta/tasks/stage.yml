---
- name: Stage HoraeMeta without starting it
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaemeta_state: staged
