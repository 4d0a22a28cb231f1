---
- name: Plan the firewall rules
  ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: plan}
  when: preflight_result.access.may_open_ports

- name: Test the connections between the hosts
  ansible.builtin.import_tasks: test_connections.yml

- name: Refuse blocked connections
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested: {connections: "{{ lookup('horaedb.cluster.run', 'connections') }}"}
  when: __preflight_tested.connections.values() | rejectattr('unreached') | rejectattr('taken') | length < __preflight_tested.connections | length
  run_once: true

# The listener still waits for the hosts that a firewall has blocked.
- name: Release the ports of the daemons
  horaedb.cluster.connection_check: {state: listening, topology: "{{ preflight_result.topology_json }}", host: "{{ inventory_hostname }}"}
  when: access_plan.opens | default(false)
