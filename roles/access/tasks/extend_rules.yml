---
- name: Find the addresses of the hosts
  ansible.builtin.import_tasks: find_addresses.yml

# If one host refuses, no host gets its table.
- name: Check that a new table cuts no connection
  horaedb.cluster.firewall: {state: extended}
  check_mode: true
  diff: false
  changed_when: false
  any_errors_fatal: true
  when: preflight_result.lives and 'table' not in preflight_host.state.access and lookup('horaedb.cluster.run', 'access').firewall is true

- name: Add the new firewall rules
  horaedb.cluster.firewall: {state: extended}
  register: access_firewall
  # firewalld drops new connections while it loads the first policy.
  throttle: "{{ 1 if preflight_result.lives and 'firewalld' in preflight_host.state.access else 0 }}"

- name: Test the connections of new hosts
  ansible.builtin.include_tasks: test_connections.yml
  when: preflight_result.new_hosts | length > 0 and not ansible_check_mode
