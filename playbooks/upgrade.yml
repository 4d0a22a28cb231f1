---
# Installs new versions of the daemons. It stages and tests them on ALL hosts and saves the metadata before the first process stops. If a daemon doesn't
# become ready, its host returns to the former version and the run stops. Run the same command again to resume.
# A downgrade needs -e horaedb_cluster_allow_downgrade=true.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml

- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Stage and test the new programs on every host
  ansible.builtin.import_playbook: steps/converge.yml

- name: Save the metadata before the first process stops
  hosts: horaemeta
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Save the metadata
      when: lookup('horaedb.cluster.run', 'restarts') | length > 0
      block:
        - name: Save a snapshot on every member
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: snapshot}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml

- name: Update the monitoring
  ansible.builtin.import_playbook: steps/monitor.yml

- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
