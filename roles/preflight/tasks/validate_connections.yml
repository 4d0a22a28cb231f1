---
- name: Test the connections between the hosts
  ansible.builtin.import_tasks: test_connections.yml

- name: Refuse blocked connections
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested: {connections: "{{ lookup('horaedb.cluster.run', 'connections') }}"}
  when: __preflight_tested.connections.values() | rejectattr('unreached') | rejectattr('taken') | length < __preflight_tested.connections | length
  run_once: true
