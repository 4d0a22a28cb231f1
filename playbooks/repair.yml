---
# Restores shards that HoraeMeta has forgotten, and completes an interrupted repair: docs/repair.md
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars:
    # Preflight must accept the state that an interrupted repair leaves.
    preflight_repair: true

- name: Keep moved shards on their data nodes
  ansible.builtin.import_playbook: steps/follow_moves.yml

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  vars:
    preflight_repair: true

- name: Reconcile the tables of HoraeMeta and the data nodes
  ansible.builtin.import_playbook: steps/reconcile_tables.yml
  when: not ansible_check_mode
  vars:
    preflight_repair: true

# In check mode the shards are still missing, so the test would wait in vain.
- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: not ansible_check_mode
