---
- name: Validate the inventory, the hosts and the cluster
  ansible.builtin.import_tasks: validate.yml

- name: Test remote storage
  ansible.builtin.include_tasks: validate_storage.yml
  when: preflight_result.remote | length > 0 and not preflight_only_stops

- name: Read the operator's file of users
  ansible.builtin.include_tasks: read_users_files.yml
  when: preflight_result.access.users_file
