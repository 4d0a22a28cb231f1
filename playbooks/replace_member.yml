---
# Replaces a HoraeMeta member that has lost its disk or host, while the others keep running:  -e horaemeta_replace=HOST
# If the host or its address is new, change the inventory first.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Select the member to replace
  hosts: horaemeta
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Check that horaemeta_replace is a member
      ansible.builtin.fail:
        msg: >-
          horaemeta_replace is "{{ horaemeta_replace | default('') }}", but must name the member to replace: -e horaemeta_replace=HOST, with one or more of
          {{ ansible_play_hosts_all | join(',') }}. No host has been touched.
      when: horaemeta_replace | default('') | trim(',') | split(',') is not subset(ansible_play_hosts_all)
      run_once: true

    - name: Select the member's host
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: horaemeta_to_replace
      loop: "{{ horaemeta_replace | split(',') | select }}"
      changed_when: false

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_replaced: "{{ groups['horaemeta_to_replace'] }}"}

- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Replace the members
  hosts: "{{ ['horaemeta_to_replace'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Replace one member
      block:
        - name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Replace this member
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: join_member}
        - name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml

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
