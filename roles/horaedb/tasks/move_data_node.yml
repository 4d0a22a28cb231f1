---
# plugins/module_utils/procedures/move_data.py. An interrupted run may have completed the move, and left the data node stopped.
- name: Move the data node
  vars:
    __horaedb_moves: "{{ preflight_result.moving | selectattr('daemon', 'eq', 'horaedb') | selectattr('host', 'eq', inventory_hostname) }}"
  when: __horaedb_moves | length > 0
  block:
    - name: Stop the data node and move its data
      horaedb.cluster.procedure:
        name: move_data_node
        options:
          directories: "{{ __horaedb_moves[0].directories }}"
          duration: &both_copies "{{ 2 * horaedb_downtime_timeout | default(3600) | int }}"
      timeout: *both_copies
      register: horaedb_result

    - name: Continue on the members' hosts
      ansible.builtin.include_tasks: resume.yml
      when: horaedb_result.unfinished is defined

    - name: Use the data node's new name
      ansible.builtin.add_host: {name: "{{ inventory_hostname }}", groups: horaedb_moved}
      changed_when: false
      when: not ansible_check_mode

- name: Return the data node to service
  ansible.builtin.import_tasks: return_data_node.yml
