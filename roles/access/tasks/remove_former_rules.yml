---
# A member in horaemeta_moved has closed its former client port.
- name: Remove former firewall rules
  horaedb.cluster.firewall: {state: present}
  when: access_firewall is defined and (access_firewall.has_former_rules or 'horaemeta_moved' in group_names)
