---
# Stops the whole cluster, for example before a power cut: it flushes all data nodes, then stops the data nodes, then the members.
# A reboot or start.yml starts the cluster again.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_only_stops: true}

- name: Refuse to stop a part of the cluster
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Check the request
      block:
        - name: Refuse a part of the cluster
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: assert_whole_run}
        - name: Report that start.yml won't work
          horaedb.cluster.show:
            text: >-
              WARNING: hosts were added or removed since the last horaedb.cluster.site, so horaedb.cluster.start will refuse this cluster. Start it with
              horaedb.cluster.site, without the removed hosts in the inventory.
          when: preflight_result.resized or preflight_result.new_hosts | length > 0
          run_once: true
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Flush and stop the data nodes
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Stop the data node
      block:
        # The shards need no protection, because the members stop within seconds as well.
        # The test flushes every data node and records the shard assignment. It isn't possible if a daemon is already down.
        - name: Test the cluster and flush every node
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: wait_ready}
          vars: {operation_prove: true, operation_goes_on: true}
          when: not (preflight_result.down or ansible_check_mode or horaedb_cluster_stop_unproved | default(false) | bool)
          run_once: true

        - name: Stop HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
          vars: {__horaedb_state: stopped}
      rescue: *release_lock

- name: Stop the members
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Stop the member
      block:
        # Before the members stop, because the result is recorded in their etcd. Without a quorum, a recorded success would make this task fail.
        - name: Release the operation lock
          horaedb.cluster.operation:
            state: ended
            result: "{{ 'ok' if preflight_result.lives else 'failed' }}"
            topology: "{{ preflight_result.topology_json }}"
            operation: "{{ preflight_result.operation }}"
          run_once: true

        - name: Stop HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
          vars: {__horaemeta_state: stopped}
      rescue: *release_lock
