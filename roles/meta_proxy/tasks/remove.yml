---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data.
- name: Remove the proxy
  ansible.builtin.import_tasks: converge.yml
  vars:
    __meta_proxy_state: absent

- name: Remove remaining files
  ansible.builtin.include_role:
    name: horaedb.cluster.operation
    tasks_from: remove_data
  vars:
    operation_data_paths: []
    __operation_removal:
      daemon: horaedb-meta-proxy
      log_dir: "{{ meta_proxy_log_dir | normpath }}"
      steps: "{{ meta_proxy_result.steps | default([]) }}"
    operation_data_user: "{{ meta_proxy_user }}"
    operation_kept: "{{ meta_proxy_result.kept | default([]) }}"

- name: Remove the HTTPS proxy
  when: inventory_hostname in preflight_result.access.https | default([])
  block:
    - name: Remove its program and its unit
      ansible.builtin.import_tasks: https.yml
      vars:
        __meta_proxy_state: absent

    - name: Remove remaining files
      ansible.builtin.include_role:
        name: horaedb.cluster.operation
        tasks_from: remove_data
      vars:
        operation_data_paths: []
        __operation_removal:
          daemon: horaedb-https
          log_dir: /var/log/horaedb-https
          steps: "{{ meta_proxy_https.steps | default([]) }}"
        operation_data_user: horaedb-https
        operation_kept: "{{ meta_proxy_https.kept | default([]) }}"
