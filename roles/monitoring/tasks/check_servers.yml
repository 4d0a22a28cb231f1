---
# An inventory may have had a group `monitoring` before this collection used it. An unreachable host fails later, so that it doesn't block the cluster.
- name: Look for another Prometheus on the monitoring hosts
  ansible.builtin.raw: >-
    [ -e /opt/horaedb-prometheus ]
    || ! grep -qs ':'$(printf %04X {{ item.value.listen.split(':')[1] | int }})' [0:]* 0A ' /proc/net/tcp /proc/net/tcp6 || echo occupied
  delegate_to: "{{ item.key }}"
  loop: "{{ preflight_result.monitoring.servers | default({}) | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
  register: __monitoring_ports
  changed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false

- name: Refuse a host whose port is in use
  ansible.builtin.fail:
    msg: >-
      {{ item.key }}: another program uses the port of {{ item.value.listen }}. If it is your Prometheus, set horaedb_monitoring_group to '' and see
      horaedb_monitoring_dir in docs/monitoring.md; otherwise change horaedb_monitoring_listen. No host has been touched.
  loop: >-
    {{ __monitoring_ports.results | default([]) | selectattr('stdout', 'defined') | selectattr('stdout', 'search', 'occupied') | map(attribute='item') }}
  loop_control: {label: "{{ item.key }}"}
