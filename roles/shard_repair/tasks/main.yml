---
# Doesn't restart data nodes that still serve forgotten shards. playbooks/steps/repair_shards.yml does.
- name: Plan the repair
  ansible.builtin.import_tasks: plan.yml

- name: Restore forgotten shards
  ansible.builtin.include_tasks: restore.yml
  when: __shard_repair_plan.lost | length > 0
