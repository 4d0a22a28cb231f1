---
# Restores the data of a data node with a new or empty disk:  --limit db1 -e horaedb_data_restore_from=/mnt/backups/...tar.zst
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check the data node and the copy
  ansible.builtin.import_playbook: steps/check_backup_request.yml
  vars: {__backup_work: restore}

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}", preflight_recover: true}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Restore the data of the data node
  ansible.builtin.import_playbook: steps/lost_disk.yml
  vars: {__backup_work: restore}
  when: __backup_checked_disk.is_done is not defined

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: not ansible_check_mode

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: not ansible_check_mode

- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
  when: not ansible_check_mode
