---
# Changes nothing. Fails if something is wrong with the cluster: docs/monitoring.md.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

# The play ends early without a comparison, because skipping its tasks for each host would take 5 % of the time.
- name: Read the services and disks of the hosts
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Validate the topology
      horaedb.cluster.topology_check: {live: false, brief: true}
      register: preflight_result
      run_once: true
    # Unreachable hosts drop out here, so that the next play reads the cluster from another host.
    - name: Read the services and disks of this host
      ansible.builtin.raw: >-
        {{ preflight_result.topology_json | horaedb.cluster.status_command(
             inventory_hostname, horaemeta_snapshot_dir | normpath if horaemeta_snapshot_dir is defined else none) }}
      register: __status_look
      changed_when: false
      check_mode: false
    - name: Check the files of the tables
      horaedb.cluster.data_check: {topology: "{{ preflight_result.topology_json }}", host: "{{ inventory_hostname }}", quiet: true}
      register: __status_files
      when: inventory_hostname in lookup('horaedb.cluster.run', 'local_wal_hosts')
      failed_when: false  # Unreadable files are a finding.
    - name: Stop here unless a comparison was requested
      ansible.builtin.meta: end_play
      when: not horaedb_cluster_status_drift | default(false) | bool
    # A host that can't be compared is a finding and doesn't stop the others.
    - name: Compare the hosts with the inventory
      ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: foresee, apply: {check_mode: true, ignore_errors: true}}

- name: Read the cluster
  hosts: horaemeta:horaedb
  <<: *connection
  tasks:
    # Not run_once, with which an unreachable monitoring host would end the play for all hosts.
    - name: Read the alerts
      ansible.builtin.uri: {url: "{{ preflight_result.monitoring.servers[item].url }}/api/v1/alerts", use_proxy: false, timeout: 5}
      delegate_to: "{{ item }}"
      loop: "{{ preflight_result.monitoring.servers | default({}) | list if inventory_hostname == ansible_play_hosts[0] else [] }}"
      register: __status_alerts
      check_mode: false
      failed_when: false  # A Prometheus without an answer is a finding.
      ignore_unreachable: true
    - name: Read the cluster
      horaedb.cluster.cluster_status:
        topology: "{{ preflight_result.topology_json }}"
        looked: __status_look
        monitoring: {plan: "{{ preflight_result.monitoring }}", answers: "{{ __status_alerts.results | default([]) }}"}
        dest: "{{ horaedb_cluster_status_file | default(omit) }}"
      register: __status_cluster
      run_once: true
    - name: Show the state of the cluster
      horaedb.cluster.show:
        text: "{{ __status_cluster.status | to_nice_json if horaedb_cluster_status_format | default('text') == 'json' else __status_cluster.text }}"
      run_once: true
    - name: Stop here if there are no findings
      ansible.builtin.meta: end_play
      when: >-
        not __status_cluster.status.findings | map(attribute='severity')
        | intersect({'problem': ['error'], 'warning': ['error', 'warning'], 'never': []}[horaedb_cluster_status_fail | default('problem')])

    # horaedb_cluster_status_fail selects the findings that fail the run: problem, warning or never.
    - name: Fail because of the findings
      ansible.builtin.fail: {msg: "The cluster has findings. The status above lists them with their remedies."}
      run_once: true
