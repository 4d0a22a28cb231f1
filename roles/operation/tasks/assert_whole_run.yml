---
# For operations that need the whole cluster.
- name: Refuse a part of the cluster
  ansible.builtin.fail:
    msg: >-
      {{ lookup('horaedb.cluster.run', 'excluded_running_hosts') | join(', ') }} would keep running. Only hosts that are down can be excluded with --limit.
      No host has been touched.
  when: lookup('horaedb.cluster.run', 'excluded_running_hosts') | length > 0
  run_once: true
