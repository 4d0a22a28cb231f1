---
# Both results come from check mode and contain the pending changes.
- name: Refuse pending changes
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} differs from the inventory: {{ lookup('horaedb.cluster.run', 'pending_changes') | join(', ') }}. Nothing was restarted.
      Run horaedb.cluster.site to apply the changes (--check --diff shows them), or revert them in the inventory.
  when: lookup('horaedb.cluster.run', 'pending_changes') | length > 0
