---
# plugins/module_utils/procedures/downtime.py
- name: Take the data node out of service
  horaedb.cluster.procedure:
    name: take_data_node_out
    options:
      duration: "{{ horaedb_downtime_timeout | default(3600) | int if maintenance_data | default('') else 0 }}"
      manual: "{{ horaedb_downtime | default('') == 'begin' }}"
      disk_lost: "{{ maintenance_data | default('') in ['restore', 'forget'] }}"
      brief: "{{ maintenance_data | default('') == 'save' }}"
      with_member: "{{ __maintenance_has.member | default(false) and __maintenance_has.work }}"
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
