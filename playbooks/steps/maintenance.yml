---
- name: Select the hosts for the downtime
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check and order the hosts
      block:
        - name: Refuse several data nodes in dynamic topology
          ansible.builtin.fail:
            msg: >-
              In dynamic topology, take out one data node at a time (--limit HOST) and run horaedb.cluster.site after each. It restarts the others, because
              HoraeDB may lose rows of a shard that returns to the same process (docs/storage.md). No host has been touched.
          when: preflight_result.topology.topology_type == 'dynamic' and groups['horaedb'] | intersect(ansible_play_hosts_all) | length > 1
          run_once: true

        - name: Select the hosts for the downtime
          ansible.builtin.add_host:
            name: "{{ item }}"
            groups: horaedb_to_take_out
          loop: "{{ groups | horaedb.cluster.maintenance_order(hostvars, horaedb_downtime is not defined) }}"
          changed_when: false
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Run the maintenance on one host at a time
  hosts: "{{ ['horaedb_to_take_out'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Run the maintenance
      block:
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Maintain this host
          ansible.builtin.include_role: {name: horaedb.cluster.maintenance, rolespec_validate: false}
        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: *release_lock
