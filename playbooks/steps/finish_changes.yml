---
# After a change of its client port, a member listens on both ports until every data node was restarted with the new one.
- name: Close the members' former client ports
  hosts: "{{ ['horaemeta_to_close_ports'] | select('in', groups) }}"
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  serial: 1
  tasks:
    - name: Close the former port
      block:
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined

        - name: Remove the former client port from the topology
          ansible.builtin.add_host:
            name: "{{ inventory_hostname }}"
            groups: horaemeta_moved
          changed_when: false

        - name: Stage HoraeMeta without the former port
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
          vars: {__horaemeta_state: staged}

        - name: Restart this member
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: restart_member}

        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Record the new number of data nodes
  hosts: "{{ ['horaedb_to_count'] | select('in', groups) }}"
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Resize the static cluster
      block:
        # plugins/module_utils/procedures/rebalance.py
        - name: Write the node count into HoraeMeta's metadata
          horaedb.cluster.procedure: {name: record_node_count}
      rescue: *release_lock

- name: Offer HTTPS and remove former firewall rules
  hosts: "{{ ['horaedb_with_access_rules'] | select('in', groups) }}"
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Finish the access rules
      block:
        - name: Apply the final rules
          ansible.builtin.import_role: {name: horaedb.cluster.access, tasks_from: finish}
      rescue: *release_lock
