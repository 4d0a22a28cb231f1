---
# plugins/module_utils/procedures/move_data.py
- name: Stop the member and move its data
  horaedb.cluster.procedure:
    name: move_member
    options:
      directories: "{{ __horaemeta_moves[0].directories }}"
      duration: &both_copies "{{ 2 * horaedb_downtime_timeout | default(3600) | int }}"
  timeout: *both_copies
  register: horaemeta_result
  vars:
    __horaemeta_moves: "{{ preflight_result.moving | selectattr('daemon', 'eq', 'horaemeta') | selectattr('host', 'eq', inventory_hostname) }}"

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined

- name: Return the member to service
  ansible.builtin.import_tasks: return_member.yml
