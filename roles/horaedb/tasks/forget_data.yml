---
# HoraeDB must be stopped. At its next start, its shards open on the empty disk.
- name: Delete the metadata of lost tables
  horaedb.cluster.lost_tables:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    host: "{{ inventory_hostname }}"
    state: forgotten
