---
# Installs new versions of the daemons. It stages and tests them on ALL hosts and saves the metadata before the first process stops. If a daemon doesn't
# become ready, its host returns to the former version and the run stops. Run the same command again to resume.
# A downgrade needs -e horaedb_cluster_allow_downgrade=true.
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Stage and test the new programs on every host
  ansible.builtin.import_playbook: steps/converge.yml

- ansible.builtin.import_playbook: steps/in_parallel.yml
  vars:
    __step: {name: Save the metadata before the first process stops, groups: [horaemeta], role: horaemeta, tasks: snapshot}
  when: lookup('horaedb.cluster.run', 'restarts') | length > 0

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
