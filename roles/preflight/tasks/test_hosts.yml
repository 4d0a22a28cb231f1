---
# __preflight_tests selects the tests: `connections`, `storage` and `users`. Their findings are reported together.
- name: Plan the firewall rules
  ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: plan}
  when: "'connections' in __preflight_tests and preflight_result.access.may_open_ports"

- name: Test the connections between the hosts
  ansible.builtin.import_tasks: test_connections.yml
  when: "'connections' in __preflight_tests"

# The listener still waits for the hosts that a firewall has blocked.
- name: Release the ports of the daemons
  horaedb.cluster.connection_check: {state: listening, topology: "{{ preflight_result.topology_json }}", host: "{{ inventory_hostname }}"}
  when: "'connections' in __preflight_tests and access_plan.opens | default(false)"

- name: Test remote storage from every data node
  horaedb.cluster.storage_check: {refuse: false}
  register: __preflight_storage
  when: "'storage' in __preflight_tests and inventory_hostname in preflight_result.remote"
  any_errors_fatal: true

# The write-read test takes its login from the operator's own file of users.
- name: Read the file of users on every data node
  ansible.builtin.slurp: {src: "{{ item.users_file }}"}
  delegate_to: "{{ item.host }}"
  loop: "{{ preflight_result.topology.nodes if 'users' in __preflight_tests and preflight_result.access.users_file else [] }}"
  register: __preflight_users_files
  no_log: true
  failed_when: false  # The next task reports a missing file.
  ignore_unreachable: true
  run_once: true

- name: Validate the results of the tests
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested:
      connections: "{{ lookup('horaedb.cluster.run', 'failed_connections') if 'connections' in __preflight_tests else {} }}"
      storage: "{{ lookup('horaedb.cluster.run', 'by_host', '__preflight_storage', 'storage') }}"
      users_files: "{{ {} if preflight_repair or preflight_only_stops else lookup('horaedb.cluster.run', 'users_file_problems') }}"
  when: __preflight_tested.values() is any
  run_once: true

- name: Write the owner mark into the storage
  horaedb.cluster.storage_check:
    claim: "{{ preflight_result.claim }}"
  when:
    - preflight_result.claim | default({}, true) | length > 0
    - inventory_hostname == preflight_result.remote | select('in', ansible_play_hosts) | first
  any_errors_fatal: true
