---
# Restores HoraeMeta's metadata from a snapshot or a member's database, after the permanent loss of the quorum or of all members.
#   -e horaemeta_restore_from=...    Without it, the playbook lists the available sources. docs/backup.md
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_restore: true}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Find the tables of the data nodes, groups: [horaedb], role: horaedb, tasks: read_logged_tables, only_checks: true}

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step:
      name: Choose the source for the restore
      groups: [horaemeta]
      role: horaemeta
      tasks: choose_restore_source
      only_checks: true
      last_message: "{{ __horaemeta_source.refusal | default('') }}"

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Stop the members and restore the metadata, groups: [horaemeta], role: horaemeta, tasks: restore}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

# The table ids are advanced during the election, in which no client can create a table.
- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Start all members together, groups: [horaemeta], role: horaemeta, tasks: start_restored, ready: process}
  when: not ansible_check_mode

- name: Start the remaining daemons
  ansible.builtin.import_playbook: steps/converge.yml
  when: not ansible_check_mode

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Take over the lock in the restored metadata, groups: [horaemeta], role: operation, tasks: take_over_restored_lock}
  when: not ansible_check_mode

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
