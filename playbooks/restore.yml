---
# Restores HoraeMeta's metadata from a snapshot or a member's database, after the permanent loss of the quorum or of all members.
#   -e horaemeta_restore_from=...    Without it, the playbook lists the available sources. docs/backup.md
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_restore: true}

- name: Find the tables of the data nodes
  hosts: horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Find the tables
      block:
        # plugins/module_utils/procedures/newer_tables.py
        - name: Read the table names from the log
          horaedb.cluster.procedure:
            name: read_logged_tables
          register: horaedb_logged_tables
        - name: Find the shards that were moved
          ansible.builtin.import_role: {name: horaedb.cluster.shard_move, tasks_from: locate}
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Choose the source for the restore
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  vars:
    __operation_last_message: "{{ __horaemeta_source.refusal | default('The run was refused for the reason above.', true) }}"
  tasks:
    - name: Check the request
      block:
        - name: Choose the source
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: choose_restore_source}
      rescue: *release_lock

- name: Stop the members and restore the metadata
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Restore the metadata
      block:
        - name: Replace the data of every member
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: restore}
      rescue: *release_lock

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

# The table ids are advanced during the election, in which no client can create a table.
- name: Start all members together
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  vars: {__horaemeta_ready: process}
  tasks:
    - name: Start the restored member
      when: not ansible_check_mode
      block:
        - name: Install and start HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
        - name: Advance the table ids
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: renumber_tables}
      rescue: *release_lock

- name: Start the remaining daemons
  ansible.builtin.import_playbook: steps/converge.yml
  when: not ansible_check_mode

- name: Take over the lock in the restored metadata
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Take over the lock
      when: not ansible_check_mode
      block:
        # The snapshot contains the lock of the run that saved it, for example an upgrade. This run holds the lock file that is used without a cluster.
        - name: Read the former holder of the lock
          horaedb.cluster.cluster_info: {topology: "{{ preflight_result.topology_json }}", journal: 1, settle: 20}
          register: __operation_cluster
          run_once: true

        - name: Acquire the operation lock
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: acquire_lock}
          vars:
            horaedb_cluster_break_lock: "{{ (__operation_cluster.operation or {}).id | default('') }}"
      rescue: *release_lock

- name: Keep moved shards on their data nodes
  ansible.builtin.import_playbook: steps/follow_moves.yml
  when: not ansible_check_mode
  vars: {preflight_restore: true}

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: not ansible_check_mode

- name: Reconcile the tables of HoraeMeta and the data nodes
  ansible.builtin.import_playbook: steps/reconcile_tables.yml
  when: not ansible_check_mode
  vars: {preflight_restore: true}

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml
  when: not ansible_check_mode

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: not ansible_check_mode
