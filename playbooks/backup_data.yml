---
# Writes an archive of each data node, without a stop if its WAL is local:  -e horaedb_data_backup_dir=/mnt/backups
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check that a backup directory was given
  ansible.builtin.import_playbook: steps/check_backup_request.yml
  vars: {__backup_work: save}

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

# One at a time, because the data nodes may share the target disk or the network path to it.
- name: Write and verify the archives
  hosts: horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  serial: 1
  vars: {__backup_work: save}
  tasks:
    - name: Write one archive
      block:
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Archive the running data node
          ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: archive}
          when: inventory_hostname in lookup('horaedb.cluster.run', 'local_wal_hosts')
        - name: Stop the data node for its archive
          ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: whole_disk}
          when: inventory_hostname not in lookup('horaedb.cluster.run', 'local_wal_hosts')
        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: not preflight_result.silent_nodes

# The archives of the running nodes matter most while another node is down.
- name: Release the lock of an incomplete cluster
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: End the operation
      when: preflight_result.silent_nodes | length > 0
      block:
        - name: Release the operation lock
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: release_lock}
      rescue: *release_lock
