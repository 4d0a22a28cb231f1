---
# Saves the data of each data node, one node at a time, without losing its shards:  -e horaedb_data_backup_dir=/mnt/backups
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check that a backup directory was given
  ansible.builtin.import_playbook: steps/validate_data_work.yml
  vars: {maintenance_data: save}

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}"}

- name: Refuse pending changes
  ansible.builtin.import_playbook: steps/assert_no_pending_changes.yml
  vars: {operation_may_be_down: true}

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  # The repair would refuse while a data node with forgotten shards is down.
  when: not preflight_result.silent_nodes

- name: Copy the data of each data node, one at a time
  ansible.builtin.import_playbook: steps/maintenance.yml
  vars: {maintenance_data: save}

- name: Write and verify the archives
  hosts: horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  serial: 1
  vars: {maintenance_data: save}
  tasks:
    - name: Write one archive
      when: not ansible_check_mode
      block:
        - name: Archive this data node
          ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: write_copy}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
