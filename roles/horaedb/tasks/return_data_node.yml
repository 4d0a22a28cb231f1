---
# The host may have been reinstalled, or the data moved.
- name: Stage the proxy
  ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: converge}
  vars: {__meta_proxy_state: staged}

- name: Stage HoraeDB
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaedb_state: staged}

# plugins/module_utils/procedures/downtime.py
- name: Return the data node to service
  horaedb.cluster.procedure:
    name: return_data_node
    options:
      data_changed: "{{ __horaedb_stop_options.disk_lost | default(false) or horaedb_downtime | default('') == 'end' }}"
      disk_lost: "{{ __horaedb_stop_options.disk_lost | default(false) }}"
      renamed: "{{ inventory_hostname in groups['horaedb_to_move'] | default([]) }}"
      forget_tables: "{{ inventory_hostname in horaedb_forget_tables | default('') | split(',') }}"
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
