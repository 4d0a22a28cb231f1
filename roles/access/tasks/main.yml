---
- name: Run preflight
  ansible.builtin.include_role:
    name: horaedb.cluster.preflight
  # status.yml and backup.yml leave a result without `access`, because they check less.
  when: preflight_result.access is not defined

# Former rules stay, because the daemons may still use their ports. horaedb.cluster.site removes them.
- name: Admit the hosts of the cluster
  ansible.builtin.import_tasks: admit.yml
