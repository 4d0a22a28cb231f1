---
# Deploys a cluster on bare hosts, or applies a changed inventory to a running cluster.
# With default variables, a first deployment runs only preflight_and_lock.yml, converge.yml and verify.yml.

# All hosts: role preflight
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_start_over: true}

# One host, if the cluster has monitoring: role monitoring
- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

# All hosts, if the cluster uses a firewall, SELinux or HTTPS: role access
- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

# Members: role horaemeta. Data nodes: roles meta_proxy and horaedb. Members again: role shard_keeper
- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml

# One host, if HoraeMeta has forgotten a shard: role shard_repair
- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml

# All hosts, in dynamic topology: role operation
- name: Wait for the shards of new data nodes
  ansible.builtin.import_playbook: steps/settle_shards.yml

# Hosts with a changed daemon: roles horaemeta and horaedb
- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml

# Members with a changed client port: role horaemeta. Hosts with a firewall or HTTPS: role access. One host, after a change of the data nodes
- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml

# All hosts: role operation
- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml

# All hosts and the group monitoring, if the cluster has monitoring: role monitoring
- name: Set up the monitoring
  ansible.builtin.import_playbook: steps/monitor.yml

# Data nodes, with horaedb_backup_repository: role backup
- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
