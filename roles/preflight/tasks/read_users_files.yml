---
# The write-read test takes its login from the operator's own file of users.
- name: Read the file of users on every data node
  ansible.builtin.slurp: {src: "{{ item.users_file }}"}
  delegate_to: "{{ item.host }}"
  loop: "{{ preflight_result.topology.nodes }}"
  register: __preflight_users_files
  no_log: true
  failed_when: false  # The next task reports a missing file.
  ignore_unreachable: true
  run_once: true

- name: Refuse a wrong file of users
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested: {users_files: "{{ lookup('horaedb.cluster.run', 'users_file_problems') }}"}
  when: __preflight_tested.users_files | length > 0 and not (preflight_repair or preflight_only_stops)
  run_once: true
