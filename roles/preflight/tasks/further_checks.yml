---
# Running daemons prove their connections themselves.
- name: Test the connections of new hosts
  ansible.builtin.include_tasks: validate_connections.yml
  when: preflight_result.new_hosts | length > 0 and not (preflight_repair or preflight_only_stops)

# A repair and a stop must also work while remote storage is unavailable, and a restore while it is in use.
- name: Test remote storage
  ansible.builtin.include_tasks: validate_storage.yml
  when: preflight_result.remote | length > 0 and not (preflight_repair or preflight_only_stops or preflight_restore)

- name: Read the operator's file of users
  ansible.builtin.include_tasks: read_users_files.yml
  when: preflight_result.access.users_file

- name: Select the hosts for firewall, SELinux and HTTPS
  ansible.builtin.add_host: {name: "{{ item }}", groups: horaedb_with_access_rules}
  loop: "{{ ansible_play_hosts_all if preflight_result.access.values() is any else [] }}"
  changed_when: false

- name: Select the hosts for the monitoring
  ansible.builtin.add_host: {name: "{{ item }}", groups: horaedb_monitored}
  loop: "{{ preflight_result.monitored + (plan.servers | default({}) | list) + ([plan.dir.host | default('')] | select | list) }}"
  vars: {plan: "{{ preflight_result.monitoring }}"}
  changed_when: false
  when: preflight_result.monitored | length > 0

- name: Select the hosts for the backups
  ansible.builtin.add_host: {name: "{{ item }}", groups: horaedb_backed_up}
  loop: "{{ preflight_result.backed_up }}"
  changed_when: false

# horaedb_repair=false disables the repair, except in horaedb.cluster.repair.
- name: Select the host that repairs forgotten shards
  ansible.builtin.add_host: {name: "{{ item }}", groups: horaedb_to_plan_repair}
  loop: "{{ ansible_play_hosts_all | horaedb.cluster.repair_hosts(hostvars, preflight_repair, ansible_check_mode) }}"
  changed_when: false

- name: Select the hosts of a dynamic cluster
  ansible.builtin.add_host: {name: "{{ item }}", groups: horaedb_with_moving_shards}
  loop: "{{ ansible_play_hosts_all if preflight_result.topology.topology_type == 'dynamic' else [] }}"
  changed_when: false
