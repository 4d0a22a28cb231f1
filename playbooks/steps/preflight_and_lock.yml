---
# plugins/module_utils/records/operation_lock.py describes the lock from here to its release.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: find_hosts.yml

- name: Run preflight and acquire the operation lock
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Run preflight
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: validate}
      vars: {preflight_take_lock: true}

    - name: End preflight unless further checks are needed
      ansible.builtin.meta: end_play
      when:
        - preflight_result.lives and not preflight_repair | bool
        - not (preflight_result.new_hosts or preflight_result.remote or preflight_result.lost or preflight_result.access.values() is any)
        - not (preflight_result.monitored or preflight_result.backed_up)

    - name: Run the further checks
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: further_checks}
      vars: {preflight_take_lock: true}
