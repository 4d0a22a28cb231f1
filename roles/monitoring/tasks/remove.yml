---
# Data, logs and accounts are removed only with horaedb_cluster_destroy_data. The packages stay.
- name: Remove the services
  horaedb.cluster.daemon: {name: "{{ item }}", root: "/opt/{{ item }}", state: absent}
  loop: &services "{{ __monitoring_services | default(['horaedb-prometheus', 'horaedb-alertmanager']) }}"

- name: Remove the targets
  ansible.builtin.file: {path: "{{ __monitoring_targets_dir }}", state: absent}
  when: __monitoring_services is not defined

- name: Remove data and logs if requested
  when: horaedb_cluster_destroy_data | default(false) | bool
  block:
    - name: Remove data and logs
      ansible.builtin.file: {path: "{{ item | path_join }}", state: absent}
      loop: "{{ ['/var/lib', '/var/log'] | product(services) | map('list') }}"
      vars: {services: *services}

    - name: Remove the accounts
      ansible.builtin.user: {name: "{{ item }}", state: absent}
      loop: *services
