---
# Restores shards on the inventory's data nodes: after the loss of a node or of all hosts, or as of an earlier time. docs/backup.md
- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_recover: true}

# The plan needs one data node that reaches the members.
- name: Admit the hosts if all data nodes are new
  ansible.builtin.import_playbook: steps/admit_hosts.yml
  when: preflight_result.lives and groups['horaedb'] is subset(preflight_result.new_hosts)

- name: Plan the recovery
  hosts: horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check the request
      block:
        - name: Refuse a part of the cluster
          ansible.builtin.fail:
            msg: --limit excludes {{ excluded | join(', ') }}. It may only exclude dead members; remove dead data nodes from their group. Nothing was restored.
          vars:
            needed: "{{ groups['horaemeta'] | difference(preflight_result.away) + groups['horaedb'] }}"
            excluded: "{{ needed | map('extract', hostvars) | rejectattr('preflight_host', 'defined') | map(attribute='inventory_hostname') }}"
          when: excluded | length > 0
          run_once: true
        - name: Refuse stopped members
          ansible.builtin.fail:
            msg: The members have metadata, but no quorum. Run `systemctl start horaemeta` on them, or horaedb.cluster.restore. Nothing was restored.
          vars:
            members: "{{ groups['horaemeta'] | map('extract', hostvars) | selectattr('preflight_host', 'defined') | map(attribute='preflight_host.state') }}"
          when: not preflight_result.lives and members | selectattr('member_holds') | selectattr('member_used') | length > 0
          run_once: true
        - name: Find the copies and list the losses
          ansible.builtin.import_role: {name: horaedb.cluster.backup, tasks_from: plan}
          vars:
            __backup_request:
              inputs:
                shards: "{{ horaedb_recover_shards | default('') }}"
                time: "{{ horaedb_recover_time | default('') }}"
                source: "{{ horaedb_recover_from | default('backup') }}"
                moves: "{{ horaedb_shard_moves | default('') }}"
              consent: "{{ horaedb_recover_accept_loss | default('') }}"
              empty: "{{ preflight_result.empty_nodes }}"
              snapshot: "{{ lookup('horaedb.cluster.run', 'snapshot_shards', horaemeta_restore_from) if horaemeta_restore_from is defined else [] }}"
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml
  when: not ansible_check_mode

- name: Install the daemons
  ansible.builtin.import_playbook: steps/converge.yml
  when: not ansible_check_mode

- name: Restore the shards
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Recover the shards
      when: not ansible_check_mode
      block:
        - name: Fetch, install and open the shards
          ansible.builtin.import_role: {name: horaedb.cluster.backup, tasks_from: recover}
      rescue: *release_lock

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: not ansible_check_mode

# If the dead host had a member too, another member's restart would end the quorum.
- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml
  when: not (ansible_check_mode or preflight_result.away)

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml
  when: not ansible_check_mode

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: not ansible_check_mode

- name: Set up the monitoring
  ansible.builtin.import_playbook: steps/monitor.yml
  when: not ansible_check_mode

- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
  when: not ansible_check_mode
