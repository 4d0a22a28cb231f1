---
- name: Check the monitoring hosts
  hosts: "{{ groups['horaedb_monitored'] | default([]) | select('in', groups['horaemeta'] | default([])) | list }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check the monitoring hosts
      block:
        - name: Refuse a host with another Prometheus
          ansible.builtin.include_role: {name: horaedb.cluster.monitoring, tasks_from: check_servers}
          # Not run_once, with which an unreachable monitoring host would end the play for all hosts.
          when: inventory_hostname == ansible_play_hosts[0]
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
