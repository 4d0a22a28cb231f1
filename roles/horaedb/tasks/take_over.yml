---
- name: Install and start the proxy
  ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: converge}

- name: Stage HoraeDB
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaedb_state: staged, __horaedb_beside_former: true}

# plugins/module_utils/procedures/take_over.py
- name: Replace the former data node
  horaedb.cluster.procedure:
    name: take_over_data_node
    options:
      directories: >-
        {{ preflight_result.moving | selectattr('daemon', 'eq', 'horaedb') | selectattr('host', 'eq', inventory_hostname)
           | map(attribute='directories') | flatten }}
      duration: "{{ horaedb_downtime_timeout | default(3600) | int }}"
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
