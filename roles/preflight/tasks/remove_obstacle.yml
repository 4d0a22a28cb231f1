---
# __preflight_obstacle names a field of preflight_result that keeps the validation of the cluster from a final result.
- name: Remove the obstacle and validate again
  when:
    - preflight_result[__preflight_obstacle] | length > 0
    - __preflight_obstacle != 'start_over' or not (preflight_only_stops or ansible_check_mode)
  run_once: true
  any_errors_fatal: true
  block:
    # A hung leader returns no data about its cluster.
    - name: End hung members
      ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: end_hung_members}
      vars: {operation_hung: "{{ preflight_result.hung }}"}
      when: __preflight_obstacle == 'hung'

    # plugins/module_utils/procedures/start_over.py
    - name: Stop the daemons and move their data aside
      horaedb.cluster.procedure: {name: start_over, host: "{{ item.key }}", options: {paths: "{{ item.value }}"}}
      delegate_to: "{{ item.key }}"
      loop: "{{ preflight_result.start_over | dict2items if __preflight_obstacle == 'start_over' else [] }}"

    # A play for the members alone also depends on the data nodes' disks. And a module of an interrupted run may have changed a host since its first check.
    - name: Check the host again
      horaedb.cluster.host_check: {host: "{{ item }}"}
      delegate_to: "{{ item }}"
      loop: "{{ dict(hung=[], start_over=ansible_play_hosts, unseen=preflight_result.unseen)[__preflight_obstacle] }}"
      register: __preflight_others

    - name: Read the cluster again
      ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: acquire_lock}
      when: preflight_take_lock

    - name: Validate the cluster again
      ansible.builtin.include_tasks: validate_cluster.yml
      vars:
        __preflight_tested: {hosts: "{{ __preflight_others.results | default([]) | items2dict('item', 'state') }}"}
