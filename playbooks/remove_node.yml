---
# Removes data nodes:  --limit db4   Remove their hosts from the group horaedb afterwards.
# In static topology their shards are moved first. In dynamic topology the shards are unavailable for about 14 s, until the other nodes have them.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- name: Check that the data node can be removed
  hosts: horaedb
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
        - name: Require the data nodes to remove
          ansible.builtin.fail:
            msg: "Name the data node to remove, and keep at least one: --limit HOST, one of {{ groups['horaedb'] | join(', ') }}. No host has been touched."
          when: >-
            groups['horaedb'] is subset(ansible_play_hosts_all) or (preflight_result.topology.topology_type != 'static' and ansible_play_hosts_all | length > 1)
          run_once: true
        - name: Refuse named moves in dynamic topology
          ansible.builtin.fail: {msg: "horaedb_shard_moves needs static topology. Remove the variable. No host has been touched."}
          when: preflight_result.topology.topology_type != 'static' and horaedb_shard_moves | default('', true) | length > 0
          run_once: true

        - name: Announce the outage
          ansible.builtin.debug: {msg: "The tables on {{ inventory_hostname }} will be unavailable for about 14 s, until the other data nodes have its shards."}
          when: &is_dynamic preflight_result.topology.topology_type != 'static'
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Move the shards to the other data nodes
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Empty the data nodes
      when: &is_static preflight_result.topology.topology_type == 'static'
      block:
        - name: Plan and run the moves
          ansible.builtin.include_role: {name: horaedb.cluster.shard_move}
          vars: {shard_move_leaving: "{{ ansible_play_hosts_all }}"}
          when: inventory_hostname == ansible_play_hosts_all[0]
      rescue: *release_lock

- name: Remove the data node
  hosts: horaedb
  <<: *connection
  serial: 1
  tasks:
    - name: Stop and remove the daemons
      block:
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined

        - name: Stop the node and wait for its shards
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: take_data_node_out}
          when: *is_dynamic
        - name: Check that the node has no shards
          horaedb.cluster.procedure: {name: assert_empty}
          when: *is_static

        - name: Remove HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: remove}

        - name: Remove the proxy
          ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: remove}

        - name: Remove the node exporter
          ansible.builtin.include_role: {name: horaedb.cluster.monitoring, tasks_from: remove}
          vars: {__monitoring_services: [horaedb-node-exporter]}
          when: "'horaedb_monitored' in group_names and 'horaemeta' not in group_names"

        - name: Remove the firewall rules
          ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: remove}
          when: "'horaemeta' not in group_names"

        - name: Record the end of its downtime
          horaedb.cluster.node_downtime: {topology: "{{ preflight_result.topology_json }}", host: "{{ inventory_hostname }}", state: ended}

        - name: Show the remaining step
          horaedb.cluster.show: {text: "{{ inventory_hostname }} is removed. Remove it from the group horaedb and run horaedb.cluster.site."}
          when: not ansible_check_mode

        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: *release_lock

- name: Release the operation lock
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: End the operation
      block:
        - name: Release the operation lock
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: release_lock}
      rescue: *release_lock
