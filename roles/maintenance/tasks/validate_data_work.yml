---
- name: Check the request for the data
  ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: check_request}
  vars: {__backup_work: "{{ maintenance_data }}"}
