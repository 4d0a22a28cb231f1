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
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: for_playbook}
      vars: {preflight_take_lock: true}
