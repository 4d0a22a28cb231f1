---
# plugins/module_utils/procedures/downtime.py
- name: Take the data node out of service
  horaedb.cluster.procedure:
    name: take_data_node_out
    options: "{{ downtime | combine(__horaedb_stop_options | default({})) }}"
  vars:
    downtime:
      manual: "{{ horaedb_downtime | default('') == 'begin' }}"
      with_member: "{{ __maintenance_has.member | default(false) and __maintenance_has.work }}"
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
