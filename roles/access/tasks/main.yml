---
- name: Run preflight
  ansible.builtin.include_role:
    name: horaedb.cluster.preflight
  when: preflight_result is not defined

- name: Admit the hosts of the cluster
  ansible.builtin.import_tasks: admit.yml

- name: Remove former firewall rules
  ansible.builtin.import_tasks: remove_former_rules.yml
