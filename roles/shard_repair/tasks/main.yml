---
- name: Plan the repair
  ansible.builtin.import_tasks: plan.yml

- name: Restore forgotten shards
  ansible.builtin.import_tasks: restore.yml
  when: __shard_repair_plan.lost | length > 0
