---
# Takes hosts out of service for any length of time, without losing a shard. Use --limit with:
#   -e horaedb_downtime=begin, and after the work -e horaedb_downtime=end             one data node, for manual work
#   -e horaedb_downtime_reboot=true  or  -e '{"horaedb_downtime_command": "..."}'    each host of the run in turn, including members
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check that an action and a host were given
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Validate the request
      ansible.builtin.include_role: {name: horaedb.cluster.maintenance, tasks_from: validate}
      run_once: true

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- name: Refuse pending changes
  ansible.builtin.import_playbook: steps/assert_no_pending_changes.yml
  vars: {operation_may_be_down: true}
  when: horaedb_downtime | default('') != 'end'  # A stopped node must be able to return, even if the inventory has changed.

# Without a leader, neither the forgotten shards nor the order of the hosts can be determined.
- name: Restore the quorum after an interrupted run
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Start stopped members
      when: horaedb_downtime is not defined and not preflight_result.lives
      block:
        - name: Start HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: horaedb_downtime is not defined and not preflight_result.silent_nodes

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml
  when: horaedb_downtime | default('') == 'end'  # The host may have been reinstalled.

- name: Run the maintenance on one host at a time
  ansible.builtin.import_playbook: steps/maintenance.yml

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: horaedb_downtime | default('') == 'end' and not ansible_check_mode

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: horaedb_downtime | default('end') == 'end' and not (horaedb_downtime is defined and ansible_check_mode)  # Check mode leaves the node down.

- name: Release the lock during a manual downtime
  hosts: horaedb
  <<: *connection
  tasks:
    - name: Release the operation lock
      ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: release_lock}
      when: horaedb_downtime | default('end') == 'begin'
