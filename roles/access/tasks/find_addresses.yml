---
# A host with several addresses may connect from another one than it advertises.
- name: Find the addresses of this host
  horaedb.cluster.connection_check:
    state: addresses
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
  register: access_sources

# Not run_once, with which an unreachable monitoring host would end the play for all hosts.
- name: Find the addresses of the monitoring hosts
  horaedb.cluster.connection_check:
    state: addresses
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ item }}"
  delegate_to: "{{ item }}"
  loop: "{{ preflight_result.monitoring.servers | default({}) | list if inventory_hostname == ansible_play_hosts[0] else [] }}"
  register: access_monitoring_sources
  failed_when: false  # The host keeps its former addresses, and the role monitoring reports it.
  ignore_unreachable: true
  any_errors_fatal: false
