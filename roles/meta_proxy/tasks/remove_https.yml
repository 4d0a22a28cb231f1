---
- name: Remove the HTTPS proxy
  ansible.builtin.import_tasks: https.yml
  vars:
    __meta_proxy_state: absent

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths: [/var/log/horaedb-https]
    operation_data_user: horaedb-https
    operation_kept: "{{ meta_proxy_https.kept | default([]) }}"
