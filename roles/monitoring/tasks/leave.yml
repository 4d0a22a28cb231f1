---
# For a cluster that is destroyed. Its monitoring hosts may also watch other clusters.
- name: Remove the node exporter
  ansible.builtin.include_tasks: remove.yml
  vars: {__monitoring_services: [horaedb-node-exporter]}
  when: inventory_hostname in groups['horaemeta'] + groups['horaedb']

- name: Remove the cluster's targets
  ansible.builtin.file: {path: "{{ item }}/{{ __monitoring_targets_file }}", state: absent}
  loop: >-
    {{ ([__monitoring_targets_dir] if inventory_hostname in __monitoring_plan.servers | default([]) else [])
       + ([__monitoring_plan.dir.path ~ '/file_sd'] if inventory_hostname == __monitoring_plan.dir.host | default('') else []) }}

- name: Remove an unused Prometheus
  when: inventory_hostname in __monitoring_plan.servers | default([])
  block:
    - name: Find the targets of other clusters
      ansible.builtin.find: {paths: "{{ __monitoring_targets_dir }}", patterns: horaedb-*.json, excludes: "{{ __monitoring_targets_file }}"}
      register: __monitoring_other_targets

    - name: Remove Prometheus and Alertmanager
      ansible.builtin.include_tasks: remove.yml
      when: __monitoring_other_targets.matched == 0
