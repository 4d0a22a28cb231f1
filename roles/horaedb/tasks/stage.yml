---
- name: Stage HoraeDB without starting it
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaedb_state: staged
