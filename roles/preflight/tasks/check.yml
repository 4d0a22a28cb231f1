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

- name: Test remote storage
  ansible.builtin.include_tasks: validate_storage.yml
  when: __preflight_playbook.needs_preflight and preflight_result.remote | length > 0 and not preflight_only_stops

- name: Read the operator's file of users
  ansible.builtin.include_tasks: read_users_files.yml
  when: __preflight_playbook.needs_preflight and preflight_result.access.users_file
