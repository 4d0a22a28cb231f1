---
# In a file of its own, because a skipped task would overwrite preflight's result.
- name: Check the host
  horaedb.cluster.host_check:
  register: preflight_host

- name: Add the addresses in use to the topology
  horaedb.cluster.topology_check:
    live: false
    brief: true
    states: "{{ lookup('horaedb.cluster.run', 'by_host', 'preflight_host', 'state') }}"
  register: preflight_result
  run_once: true
