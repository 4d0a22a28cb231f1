---
- name: Refuse the playbook
  horaedb.cluster.show: {text: "{{ __preflight_playbook.refusal }}", refuse: true}
  when: __preflight_playbook.refusal | length > 0
  run_once: true
  any_errors_fatal: true

- name: Keep the variables for this run
  ansible.builtin.add_host: "{{ item }}"
  loop: "{{ __preflight_playbook.hosts }}"
  changed_when: false
  no_log: true

- name: Validate the inventory, the hosts and the cluster
  ansible.builtin.include_tasks: validate.yml
  when: __preflight_playbook.needs_preflight

- name: Test remote storage and the file of users
  ansible.builtin.include_tasks: test_hosts.yml
  vars: {__preflight_tests: "{{ ['users'] if preflight_only_stops else ['users', 'storage'] }}"}
  when: __preflight_playbook.needs_preflight and (preflight_result.remote | length > 0 or preflight_result.access.users_file)
