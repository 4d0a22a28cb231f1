---
# Two tasks, because Ansible may run on fewer hosts at once than the cluster has.
- name: Listen on the ports of the daemons
  horaedb.cluster.connection_check:
    state: listening
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    callers: "{{ ansible_play_hosts if inventory_hostname in preflight_result.new_hosts else [] }}"
  register: __preflight_listening
  any_errors_fatal: true

- name: Connect to the ports of all hosts
  horaedb.cluster.connection_check:
    state: connected
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    held: "{{ lookup('horaedb.cluster.run', 'by_host', '__preflight_listening', 'held') }}"
    running: "{{ access_running_hosts | default([]) }}"
  register: __preflight_connected
  any_errors_fatal: true
