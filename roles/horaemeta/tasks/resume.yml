---
# A procedure pauses if members hang, because ending them needs root on their hosts. A member is ended at most six times in a row within ten minutes.
- name: End hung members
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: end_hung_members}
  vars:
    operation_hung: "{{ horaemeta_result.hung }}"

- name: Resume the procedure
  horaedb.cluster.procedure:
    name: "{{ horaemeta_result.unfinished.name }}"
    options: "{{ horaemeta_result.unfinished.options }}"
    progress: "{{ horaemeta_result.unfinished.progress }}"
  timeout: "{{ horaemeta_result.unfinished.options.duration if horaemeta_result.unfinished.name is match('move') else 0 }}"
  register: horaemeta_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined
