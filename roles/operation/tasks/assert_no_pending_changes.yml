---
# Both results come from check mode and contain the pending changes.
- name: Refuse pending changes
  ansible.builtin.fail:
    msg: >-
      {{ lookup('horaedb.cluster.run', 'pending_changes') | join('. ') }}. Nothing was restarted.
      Run horaedb.cluster.site, which starts stopped daemons and applies changes; horaedb.cluster.plan lists them.
  when: lookup('horaedb.cluster.run', 'pending_changes') | length > 0
