---
- name: Remove the firewall rules
  horaedb.cluster.firewall: {state: absent}
  when: preflight_result.access.firewall

- name: Remove the SELinux module
  horaedb.cluster.procedure: {name: configure_selinux, options: {remove: true}}
  when: inventory_hostname in preflight_result.access.selinux
