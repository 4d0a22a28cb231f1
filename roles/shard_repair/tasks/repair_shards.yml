---
# Runs on one host for the whole cluster: plugins/module_utils/procedures/repair_shards.py
- name: Plan the repair
  ansible.builtin.import_tasks: plan.yml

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
  ansible.builtin.import_tasks: restore.yml
  when: __shard_repair_plan.lost | length > 0
