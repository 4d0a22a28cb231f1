---
- name: Stage HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaemeta_state: staged}

# plugins/module_utils/procedures/downtime.py
- name: Return the member to service
  horaedb.cluster.procedure: {name: return_member}
  register: horaemeta_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined
