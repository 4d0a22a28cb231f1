---
# A host with several addresses may connect from another one than it advertises.
- name: Find the addresses of this host
  horaedb.cluster.connection_check:
    state: addresses
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
  register: access_sources
