---
# preflight_and_lock.yml selects one host for this step if a shard is forgotten. That host repairs the whole cluster.
# plugins/module_utils/procedures/repair_shards.py
- name: Restore forgotten shards
  hosts: "{{ ['horaedb_to_plan_repair'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Repair the shard map
      block:
        - name: Plan the repair
          ansible.builtin.import_role: {name: horaedb.cluster.shard_repair, tasks_from: plan}

        - name: Restart data nodes that serve forgotten shards
          horaedb.cluster.procedure: {name: restart_for_repair, host: "{{ item }}"}
          delegate_to: "{{ item }}"
          loop: "{{ __shard_repair_plan.restart }}"
          loop_control:
            # Only one data node may be down at a time.
            break_when: __shard_repair_nodes is failed or __shard_repair_nodes is unreachable
          # Not on hosts that --limit excludes.
          when: hostvars[item].preflight_result is defined
          register: __shard_repair_nodes

        - name: Restore forgotten shards
          ansible.builtin.import_role: {name: horaedb.cluster.shard_repair, tasks_from: restore}
          when: __shard_repair_plan.lost | length > 0
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
