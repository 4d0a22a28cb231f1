---
# Runs when all daemons have their new ports and addresses. HTTPS is offered before plain HTTP closes.
- name: Apply the desired state of HTTPS
  ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: https, rolespec_validate: false}
  when: inventory_hostname in preflight_result.access.https

- name: Remove former firewall rules
  ansible.builtin.import_tasks: remove_former_rules.yml
