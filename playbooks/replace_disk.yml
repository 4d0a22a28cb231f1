---
# For a data node that has lost its disk, without a copy of its data (with a copy: restore_data.yml). Lists the lost tables:  --limit db1
# With  -e horaedb_lost_disk=HOST  it deletes the metadata of these tables, so that the data node can be used again.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check the data node and list its lost tables
  ansible.builtin.import_playbook: steps/check_backup_request.yml
  vars: {__backup_work: forget}

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_downtimes: "{{ ansible_play_hosts_all }}", preflight_recover: true}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Delete the lost tables of the data node
  ansible.builtin.import_playbook: steps/lost_disk.yml
  vars: {__backup_work: forget}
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
