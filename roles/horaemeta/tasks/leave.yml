---
- name: Remove the member from the cluster
  horaedb.cluster.etcd_member:
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ item }}"
    state: absent
  loop: "{{ horaemeta_remove | split(',') }}"
  run_once: true
