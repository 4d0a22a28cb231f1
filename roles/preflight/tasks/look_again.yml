---
# A play for the members alone also depends on the data nodes' disks. And a module of an interrupted run may have changed a host since its first check.
- name: Check the host again
  horaedb.cluster.host_check:
    host: "{{ item }}"
  delegate_to: "{{ item }}"
  loop: "{{ ansible_play_hosts if preflight_result.start_over else preflight_result.unseen }}"
  register: __preflight_others
  run_once: true
  any_errors_fatal: true

- name: Validate the cluster again
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested: {hosts: "{{ __preflight_others.results | items2dict('item', 'state') }}"}
  run_once: true
