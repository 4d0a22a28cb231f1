---
# Each role begins here. plugins/plugin_utils/preflight/playbook_check.py describes how the variables of a playbook reach the other roles.
- name: Read the variables of the playbook
  horaedb.cluster.playbook_check:
  register: __preflight_playbook
  run_once: true
  any_errors_fatal: true
  no_log: true

- name: Check the hosts and values that no earlier role has checked
  ansible.builtin.include_tasks: check.yml
  vars:
    __preflight_check: true
    __preflight_brief: "{{ __preflight_caller != 'preflight' or preflight_take_lock }}"
  when: "[__preflight_playbook.refusal, __preflight_playbook.hosts, __preflight_playbook.needs_preflight] is any"
