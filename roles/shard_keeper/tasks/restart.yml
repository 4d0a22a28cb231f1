---
- name: Restart the shard keeper
  ansible.builtin.import_tasks: converge.yml
  vars:
    shard_keeper_enabled: true
