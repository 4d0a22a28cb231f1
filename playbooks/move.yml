---
# Applies a new data directory, user, address or gRPC port, one host at a time. Then does the same as site.yml.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_moved: "{{ ansible_play_hosts_all }}", preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

- name: Select the hosts to move
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check and order the moves
      block:
        - name: Refuse to move without a quorum
          ansible.builtin.fail:
            msg: >-
              The members on {{ stopped | join(', ') }} are stopped or have no quorum, so nothing can be moved. Restore the former values, run
              horaedb.cluster.start, and then change the values again. No host has been touched.
          # Two members have no quorum while one of them is moved, and an interrupted run must be able to continue.
          when: preflight_result.moving | length > 0 and not preflight_result.lives and stopped | length > 2
          run_once: true
          vars:
            stopped: "{{ preflight_result.down | select('in', groups['horaemeta']) | list }}"

        - name: Refuse several data nodes in dynamic topology
          ansible.builtin.fail:
            msg: >-
              In dynamic topology only one data node can be moved at a time, but the changes affect {{ nodes | join(', ') }}. HoraeDB may lose rows of a shard
              that returns to the same process (docs/storage.md). Change the variables of one host, run this playbook, and continue with the next. No host has
              been touched.
          when: preflight_result.topology.topology_type == 'dynamic' and nodes | length > 1
          run_once: true
          vars:
            moving: "{{ preflight_result.moving | selectattr('daemon', 'eq', 'horaedb') | map(attribute='host') | list }}"
            nodes: "{{ groups['horaedb'] | default([]) | select('in', moving + preflight_result.down) if moving else [] }}"

        - name: Select the daemons to move
          ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
          loop: "{{ lookup('horaedb.cluster.run', 'moves') }}"
          loop_control: {label: "{{ item.host }}"}
          changed_when: false
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Move the members
  hosts: "{{ ['horaemeta_to_move'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Move one member
      block:
        - &before_host
          name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Move this member
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: move_member}
        - &after_host
          name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: *release_lock

- name: Move the data nodes
  hosts: "{{ ['horaedb_to_move'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Move one data node
      block:
        - *before_host
        - name: Move this data node
          ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: move_data_node}
        - *after_host
      rescue: *release_lock

- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

- name: Wait for the shards of returned data nodes
  ansible.builtin.import_playbook: steps/settle_shards.yml

- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

- name: Save the metadata with the new addresses
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Save the metadata
      when: groups['horaemeta_to_move'] is defined or groups['horaedb_to_move'] is defined
      block:
        - name: Save a snapshot on every member
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: snapshot}
      rescue: *release_lock

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml

- name: Update the monitoring
  ansible.builtin.import_playbook: steps/monitor.yml

- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
