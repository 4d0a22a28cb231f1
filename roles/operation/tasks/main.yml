---
- name: Check the files of the tables
  horaedb.cluster.data_check:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    host: "{{ inventory_hostname }}"
  register: operation_checked_files
  when: not ansible_check_mode and inventory_hostname in lookup('horaedb.cluster.run', 'local_wal_hosts')

- name: Test the cluster and release the lock
  ansible.builtin.import_tasks: wait_ready.yml
  vars:
    operation_prove: true
  run_once: true
