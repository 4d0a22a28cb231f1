---
- name: Refuse to remove a data node with local data
  ansible.builtin.fail:
    msg: >-
      {{ 'In static topology a data node has the only copy of its tables, so none can be removed. Copy the tables to a new cluster first'
      if preflight_result.topology.topology_type == 'static'
      else 'Name the data node to remove, and keep at least one: --limit HOST, one of ' ~ groups['horaedb'] | join(', ') }}. No host has been touched.
  when: preflight_result.topology.topology_type == 'static' or ansible_play_hosts_all | length != 1 or groups['horaedb'] | length < 2
  run_once: true
- name: Announce the outage
  ansible.builtin.debug: {msg: "The tables on {{ inventory_hostname }} will be unavailable for about 14 s, until the other data nodes have its shards."}
