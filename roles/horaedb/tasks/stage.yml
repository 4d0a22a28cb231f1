---
# Before a restart and at the end of a downtime. A deployment runs converge.yml.
- name: Stage HoraeDB without starting it
  ansible.builtin.import_tasks: converge.yml
  vars:
    __horaedb_state: staged
