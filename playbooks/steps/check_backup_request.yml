---
- name: Check that an action and a host were given
  hosts: horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Validate the request
      ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: check_request, rolespec_validate: false}
