---
# The data node stops before the member and starts after it. A cluster's only member keeps running until the work itself stops it, because it has the lock.
- name: Select the steps for this host
  ansible.builtin.include_role: {name: "horaedb.cluster.{{ __maintenance_step.role }}", tasks_from: "{{ __maintenance_step.tasks }}"}
  loop: "{{ __maintenance_steps | selectattr('if') }}"
  loop_control: {loop_var: __maintenance_step, label: "{{ __maintenance_step.tasks }}"}
  vars:
    __maintenance_steps:
      - {role: horaedb, tasks: check_copy, if: "{{ __maintenance_has.node and maintenance_data == 'save' }}"}
      # The first check was before the lock, and the disk may have returned since.
      - {role: maintenance, tasks: validate_data_work, if: "{{ maintenance_data == 'forget' }}"}
      - {role: horaedb, tasks: take_data_node_out, if: "{{ __maintenance_has.node and horaedb_downtime | default('begin') == 'begin' }}"}
      - role: horaemeta
        tasks: take_member_out
        if: "{{ __maintenance_has.member and __maintenance_has.work and preflight_result.topology.members | length > 1 }}"
      - {role: maintenance, tasks: run_work, if: "{{ __maintenance_has.work }}"}
      # save_data, restore_data or forget_data
      - {role: horaedb, tasks: "{{ maintenance_data }}_data", if: "{{ __maintenance_has.node and maintenance_data != '' }}"}
      - {role: horaedb, tasks: return_data_node, if: "{{ __maintenance_has.node and horaedb_downtime | default('end') == 'end' }}"}
