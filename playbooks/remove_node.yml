---
# Removes a data node from a cluster with dynamic topology:  --limit db4   Remove its host from the group horaedb afterwards.
# A data node can't be drained. Its shards are unavailable for about 14 s, until the other nodes have them.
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
        - name: Refuse to remove a data node with local data
          ansible.builtin.fail:
            msg: >-
              {{ 'In static topology a data node has the only copy of its tables, so none can be removed. Copy the tables to a new cluster first'
              if preflight_result.topology.topology_type == 'static'
              else 'Name the data node to remove, and keep at least one: --limit HOST, one of ' ~ groups['horaedb'] | join(', ') }}. No host has been touched.
          when: preflight_result.topology.topology_type == 'static' or ansible_play_hosts_all | length != 1 or groups['horaedb'] | length < 2
          run_once: true

        - name: Announce the outage
          ansible.builtin.debug: {msg: "The tables on {{ inventory_hostname }} will be unavailable for about 14 s, until the other data nodes have its shards."}
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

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

        - name: Remove HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: remove}

        - name: Remove the proxy
          ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: remove}

        - name: Remove the firewall rules
          ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: remove}
          when: "'horaedb_with_access_rules' in group_names and 'horaemeta' not in group_names"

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
