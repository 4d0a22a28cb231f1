---
# Checks whether a cluster can work on these hosts. Changes nothing, unless you add -e horaedb_cluster_preflight_fix=true.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Check every host
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  vars:
    __preflight_brief: true
    __preflight_report: >-
      {{ ansible_play_hosts | horaedb.cluster.preflight_report(hostvars, '__preflight_survey', lookup('horaedb.cluster.run', 'connections')) }}
  tasks:
    # The same checks as in site.yml, without the operation lock and the owner mark in remote storage.
    - name: Run preflight
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: validate}
      check_mode: true
    - name: Test remote storage
      ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: test_hosts, apply: {check_mode: true}}
      vars: {__preflight_tests: [storage]}
      when: preflight_result.remote | length > 0
    - name: Fix the settings of the hosts
      ansible.builtin.raw: timedatectl set-ntp true; clock=$?; echo madvise >/sys/kernel/mm/transparent_hugepage/enabled && exit $clock
      when: horaedb_cluster_preflight_fix | default(false) | bool
      register: __preflight_survey
      changed_when: true
      ignore_errors: true  # The next task reports the settings that are still wrong.
    - name: Check clocks, memory and disks
      ansible.builtin.raw: "{{ preflight_result.topology_json | horaedb.cluster.preflight_command(inventory_hostname) }}"
      register: __preflight_survey
      changed_when: false
      check_mode: false
    - name: Plan the firewall rules
      ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: plan}
      when: preflight_result.access.may_open_ports
    - name: Test the connections between the hosts
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: test_connections}
    - {name: Show the report, horaedb.cluster.show: {text: "{{ __preflight_report.text }}"}, run_once: true}
    - name: Fail if a cluster can't work on these hosts
      ansible.builtin.fail: {msg: "A cluster can't work on these hosts: see the findings above."}
      when: not __preflight_report.passed
      run_once: true
