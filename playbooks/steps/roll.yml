---
# Restarts changed daemons, one host at a time, the leader last. The first failure ends the run, before a second host is down.
- name: Select the daemons to restart
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Find the changed daemons
      block:
        # Stopped daemons first, the leader last, otherwise in the order of the inventory (plugins/plugin_utils/operation/run_state.py).
        - name: Select the daemons to restart
          ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
          loop: "{{ lookup('horaedb.cluster.run', 'restarts') }}"
          loop_control: {label: "{{ item.host }}"}
          changed_when: false
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Restart the members
  hosts: "{{ ['horaemeta_to_restart'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Restart one member
      block:
        - &before_host
          name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Restart this member
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: restart_member}
        - &after_host
          name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: *release_lock

# A data node may lose its shard locks while members restart. Only its own restart restores its shards, so it is restarted before the other nodes.
- name: Order the data nodes
  hosts: "{{ ['horaedb_to_restart'] | select('in', groups) }}"
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Put data nodes with missing shards first
      block:
        - name: Find data nodes with missing shards
          horaedb.cluster.cluster_info:
            topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
            settle: 5
          register: __operation_cluster
          run_once: true
          when: groups['horaedb_to_restart'] | length > 1

        - name: Order the data nodes
          ansible.builtin.add_host:
            name: "{{ item }}"
            groups: horaedb_in_order
          loop: "{{ (chosen | select('in', lacking)) + (chosen | reject('in', lacking)) }}"
          changed_when: false
          vars:
            chosen: "{{ groups['horaedb_to_restart'] }}"
            lacking: "{{ __operation_cluster.summary.nodes | default({}) | dict2items | selectattr('value.lacks') | map(attribute='key') | list }}"
      rescue: *release_lock

- name: Restart the data nodes
  hosts: "{{ ['horaedb_in_order'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Restart one data node
      block:
        - *before_host
        - name: Restart this data node
          ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: restart_data_node}
        - *after_host
      rescue: *release_lock
