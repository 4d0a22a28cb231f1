---
# Moves shards between the data nodes of a static cluster until their sizes are even. --check prints the plan. docs/scaling.md
#   -e horaedb_shard_moves=3:db4    Only these moves.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

- name: Move the shards
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Rebalance the cluster
      block:
        - name: Refuse a part of the data nodes
          ansible.builtin.fail:
            msg: "--limit excludes data nodes, so no shard was moved. To choose the moves, use -e horaedb_shard_moves=SHARD:HOST instead."
          when: groups['horaedb'] is not subset(ansible_play_hosts_all)
          run_once: true
        - name: Plan and run the moves
          ansible.builtin.include_role: {name: horaedb.cluster.shard_move}
          when: inventory_hostname == ansible_play_hosts_all[0]
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
