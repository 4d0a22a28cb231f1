---
# Restored metadata may be older than the move of a shard: plugins/module_utils/procedures/restore_moves.py
- name: Keep moved shards on their data nodes
  hosts: horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Correct the restored metadata
      when: >-
        preflight_restore | default(false)
        or groups['horaemeta'] | map('extract', hostvars) | map(attribute='preflight_host.state.restored', default=false) is any
      block:
        - name: Find the shards that were moved
          ansible.builtin.include_role: {name: horaedb.cluster.shard_move, tasks_from: locate}
          when: __shard_move_located is not defined
        - name: Map the shards to their current nodes
          horaedb.cluster.procedure:
            name: follow_moves
            options: &places {places: "{{ __shard_move_located.places }}"}
          when: &has_moves __shard_move_located.places | default({}) | length > 0
          run_once: true
        - name: Release the shards on their former nodes
          horaedb.cluster.procedure: {name: release_moved_shards, options: *places}
          when: *has_moves
          throttle: 1
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
