---
- name: Validate the inventory, the hosts and the cluster
  ansible.builtin.import_tasks: validate.yml

# horaedb_repair=false disables the repair, except in horaedb.cluster.repair.
- name: Select the hosts for the optional steps
  ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
  loop: "{{ lookup('horaedb.cluster.run', 'optional_steps', repairing) }}"
  loop_control: {label: "{{ item.host }}: {{ item.group }}"}
  vars: {repairing: "{{ ansible_play_hosts_all | horaedb.cluster.repair_hosts(hostvars, preflight_repair, ansible_check_mode) }}"}
  changed_when: false

- name: Test connections, remote storage and users
  vars:
    __preflight_tests: "{{ __preflight_needs | dict2items | selectattr('value') | map(attribute='key') }}"
    __preflight_needs:
      # Running daemons prove their connections themselves.
      connections: "{{ preflight_result.new_hosts | length > 0 and not (preflight_repair or preflight_only_stops) }}"
      # A repair and a stop must also work while remote storage is unavailable, and a restore while it is in use.
      storage: "{{ preflight_result.remote | length > 0 and not (preflight_repair or preflight_only_stops or preflight_restore) }}"
      users: "{{ preflight_result.access.users_file }}"
  block:
    - name: End preflight unless a test is needed
      ansible.builtin.meta: end_play
      when: __preflight_tests | length == 0

    - name: Test the hosts
      ansible.builtin.import_tasks: test_hosts.yml
