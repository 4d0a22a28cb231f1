---
# Runs when all daemons have their new ports and addresses.
- name: Apply the desired state of HTTPS
  ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: https, rolespec_validate: false}
  when: inventory_hostname in preflight_result.access.https

# A member in horaemeta_moved has closed its former client port.
- name: Remove former firewall rules
  horaedb.cluster.firewall: {state: present}
  when: access_firewall is defined and (access_firewall.has_former_rules or 'horaemeta_moved' in group_names)
