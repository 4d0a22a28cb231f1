---
# Removes programs, configuration and units from all hosts of a cluster:  -e horaedb_cluster_destroy=NAME OF THE CLUSTER
# With  -e horaedb_cluster_destroy_data=true  it also removes data, logs, snapshots and accounts. Data in an object store or Kafka stays.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_only_stops: true, preflight_start_over: true}

- name: Confirm the removal of the cluster
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check the request
      block:
        - name: Require the cluster's name as confirmation
          ansible.builtin.fail:
            msg: >-
              This removes the cluster {{ preflight_result.topology.cluster }} from {{ ansible_play_hosts_all | join(', ') }}. To confirm, add
              -e horaedb_cluster_destroy={{ preflight_result.topology.cluster }}. No host has been touched.
          when: horaedb_cluster_destroy | default('') != preflight_result.topology.cluster
          run_once: true

        - name: Refuse a part of the cluster
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: assert_whole_run}
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Remove the data nodes
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Remove the data node
      block:
        - name: Remove HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: remove}
        - name: Remove the proxy
          ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: remove}
      rescue: *release_lock

- name: Remove the members
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Remove the member
      block:
        - name: Remove the shard keeper
          ansible.builtin.import_role: {name: horaedb.cluster.shard_keeper, tasks_from: remove}
        # The lock would return with the members' data. Without a quorum, a recorded success would make this task fail.
        - name: Release the operation lock
          horaedb.cluster.operation:
            state: ended
            result: "{{ 'ok' if preflight_result.lives else 'failed' }}"
            topology: "{{ preflight_result.topology_json }}"
            operation: "{{ preflight_result.operation }}"
          run_once: true
        - name: Remove HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: remove}
      rescue: *release_lock

- name: Remove the firewall rules
  hosts: horaemeta:horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Remove the access rules
      block:
        - name: Remove the firewall rules and the SELinux module
          ansible.builtin.import_role: {name: horaedb.cluster.access, tasks_from: remove}
      rescue: *release_lock

- name: Remove the monitoring
  hosts: "{{ ['horaedb_monitored'] | select('in', groups) }}"
  <<: *connection
  tasks:
    - name: Remove the exporters and the targets
      ansible.builtin.import_role: {name: horaedb.cluster.monitoring, tasks_from: leave}
