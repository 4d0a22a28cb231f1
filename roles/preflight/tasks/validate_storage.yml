---
- name: Test remote storage from every data node
  horaedb.cluster.storage_check:
    refuse: false
  register: __preflight_storage
  when: inventory_hostname in preflight_result.remote
  any_errors_fatal: true

- name: Validate the storage
  ansible.builtin.include_tasks: validate_cluster.yml
  vars:
    __preflight_tested: {storage: "{{ lookup('horaedb.cluster.run', 'by_host', '__preflight_storage', 'storage') }}"}
  when: __preflight_tested.storage | length > 0
  run_once: true

- name: Write the owner mark into the storage
  horaedb.cluster.storage_check:
    claim: "{{ preflight_result.claim }}"
  when:
    - preflight_result.claim | default({}, true) | length > 0
    - inventory_hostname == preflight_result.remote | select('in', ansible_play_hosts) | first
  any_errors_fatal: true
