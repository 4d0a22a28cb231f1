---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: meta_proxy}

- name: Restart the proxy
  ansible.builtin.import_tasks: converge.yml
  vars:
    __meta_proxy_state: restarted
