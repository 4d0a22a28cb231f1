---
- name: Refuse several data nodes in dynamic topology
  ansible.builtin.fail:
    msg: >-
      In dynamic topology, take out one data node at a time (--limit HOST) and run horaedb.cluster.site after each. It restarts the others, because
      HoraeDB may lose rows of a shard that returns to the same process (docs/storage.md). No host has been touched.
  when: preflight_result.topology.topology_type == 'dynamic' and groups['horaedb'] | intersect(ansible_play_hosts_all) | length > 1
  run_once: true

- name: Select the hosts for the downtime
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: horaedb_to_take_out
  loop: "{{ groups | horaedb.cluster.maintenance_order(hostvars, horaedb_downtime is not defined and maintenance_data is not defined) }}"
  changed_when: false
