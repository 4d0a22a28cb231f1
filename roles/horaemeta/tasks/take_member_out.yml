---
# plugins/module_utils/procedures/downtime.py
- name: Take the member out of service
  horaedb.cluster.procedure:
    name: take_member_out
    options:
      duration: "{{ horaedb_downtime_timeout | default(600) | int }}"
  register: horaemeta_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined
