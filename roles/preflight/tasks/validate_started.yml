---
# Only running members have the lists of the cluster's hosts. Their start changes no metadata, and the data nodes haven't been changed yet.
- name: Compare the hosts with the cluster's lists
  horaedb.cluster.topology_check:
    states: "{{ lookup('horaedb.cluster.run', 'by_host', 'preflight_host', 'state') }}"
  register: __preflight_started
  failed_when: false  # Other findings, such as a downtime, must not keep the data nodes from starting.
  run_once: true

- name: Refuse an inventory with other hosts
  ansible.builtin.fail: {msg: "[{{ item.rule }}] {{ item.what }} {{ item.change }}"}
  loop: "{{ __preflight_started.findings | default([]) | selectattr('rule', 'in', ['live.nodes-removed', 'live.member-removed', 'live.member-added']) }}"
  loop_control: {label: "{{ item.rule }}"}
  run_once: true
