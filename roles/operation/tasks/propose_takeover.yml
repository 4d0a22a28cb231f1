---
# The end of the first run of takeover.yml. The files come before preflight, so that the operator can correct the values that it refuses.
- name: Write the variables beside the inventory
  delegate_to: localhost
  vars: {ansible_become: false}
  run_once: true
  block:
    - name: Create the folders  # noqa: risky-file-permissions
      ansible.builtin.file: {path: "{{ item.path | dirname }}", state: directory}
      loop: "{{ __takeover.files }}"
      loop_control: &by_path {label: "{{ item.path }}"}

    - name: Write the variables
      ansible.builtin.copy: {dest: "{{ item.path }}", content: "{{ item.content }}", mode: "0644"}
      loop: "{{ __takeover.files }}"
      loop_control: *by_path

- name: Request the secrets
  ansible.builtin.fail:
    msg: >-
      No host has been touched. The daemons have secrets, which takeover.yml in group_vars and host_vars only names.
      Define {{ __takeover.secrets | join(', ') }} in a vault, and run the same command again to see the plan.
  when: __takeover.secrets | length > 0
  run_once: true

- name: Use the variables in this run
  ansible.builtin.add_host: "{{ item }}"
  loop: "{{ __takeover.hosts }}"
  loop_control: {label: "{{ item.name }}"}
  changed_when: false

- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: validate}
  vars: {preflight_moved: "{{ ansible_play_hosts_all }}", __preflight_brief: true}

- name: Check the cluster and show the plan
  ansible.builtin.import_tasks: plan_takeover.yml

- name: Save the plan
  ansible.builtin.copy: {dest: "{{ __takeover.plan_file }}", content: "{{ __takeover.plan }}\n", mode: "0644"}
  delegate_to: localhost
  vars: {ansible_become: false}
  run_once: true

- name: Stop for the operator's review
  ansible.builtin.fail:
    msg: >-
      No host has been touched.
      {{ 'Run this without --check to write' if ansible_check_mode else 'Read' }} the plan in {{ __takeover.plan_file }}, and takeover.yml in
      the folders group_vars and host_vars beside it. Then run the same command again to take the cluster over.
  run_once: true
