---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: access}

# Former rules stay, because the daemons may still use their ports. horaedb.cluster.site removes them.
- name: Admit the hosts of the cluster
  ansible.builtin.import_tasks: admit.yml
