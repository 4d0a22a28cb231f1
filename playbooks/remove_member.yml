---
# Removes a HoraeMeta member from the cluster, also if its host is dead. Remove the host from the group horaemeta first:  -e horaemeta_remove=NAME
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

# Before any host is connected to: the host of a member that leaves may be dead.
- name: Check which members leave
  hosts: horaemeta
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Validate the inventory
      horaedb.cluster.topology_check: {live: false, brief: true}
      register: __validated
      run_once: true

    - name: Require the name of the member
      ansible.builtin.fail:
        msg: "horaemeta_remove is missing. Name the member that leaves: -e horaemeta_remove=NAME."
      when: horaemeta_remove | default('') | length == 0
      run_once: true

    - name: Refuse a member that is still in the inventory
      ansible.builtin.fail:
        msg: >-
          {{ still_there | join(', ') }} is still in the group horaemeta. Remove it from that group in the inventory, and run the same command again: its host
          may be down.
      when: still_there | length > 0
      run_once: true
      vars:
        members: "{{ __validated.topology.members }}"
        still_there: "{{ horaemeta_remove | split(',') | select('in', members | map(attribute='name') | list + members | map(attribute='host') | list) }}"

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_replaced: "{{ horaemeta_remove | default('') | split(',') }}"}

- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Remove former members
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Change the member list
      block:
        - name: Remove the member from the cluster
          horaedb.cluster.etcd_member:
            topology: "{{ preflight_result.topology_json }}"
            host: "{{ item }}"
            state: absent
          loop: "{{ horaemeta_remove | split(',') }}"
          run_once: true
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml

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
