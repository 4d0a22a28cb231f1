---
- name: End hung members and validate again
  ansible.builtin.include_tasks: end_hung_members.yml
  loop: "{{ [1, 2, 3] if preflight_result.hung else [] }}"
  loop_control:
    loop_var: _  # Unused. The included tasks need `item` for their own loops.
  run_once: true

- name: Start over after a first deployment that failed
  ansible.builtin.include_tasks: start_over.yml
  when: preflight_result.start_over | length > 0 and not preflight_only_stops and not ansible_check_mode
  run_once: true

- name: Check the remaining hosts
  ansible.builtin.include_tasks: look_again.yml
  when: preflight_result.unseen | length > 0
  run_once: true
