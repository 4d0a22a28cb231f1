---
# Running daemons aren't restarted here. Each play runs on its hosts in parallel, because new members only wait for each other for a limited time.

# A new cluster elects its first leader, in 4 s or more, while the data nodes are installed.
# For members that already have data the play waits for the leader, because later steps read the shard map.
- name: Install and configure the members
  hosts: horaemeta
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars:
    __cluster_running: "{{ preflight_result.lives }}"
    __member_has_data: "{{ preflight_host.state.member_holds | default(true) }}"
    __horaemeta_ready: "{{ 'leader' if __cluster_running or __member_has_data else 'port' }}"
  tasks:
    - name: Converge the member
      block:
        - name: Install and start HoraeMeta
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
        - name: Compare the inventory with the started cluster
          ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: validate_started}
          when: not __cluster_running and __member_has_data and not ansible_check_mode and __horaemeta_source is not defined
          run_once: true
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

# HoraeDB accepts only one address of HoraeMeta. The proxy on its host forwards that address to the members.
- name: Install and configure the data nodes
  hosts: horaedb
  <<: *connection
  any_errors_fatal: true
  vars:
    __cluster_running: "{{ preflight_result.lives }}"
    __node_has_data: "{{ preflight_host.state.node_holds | default(true) }}"
    __meta_proxy_ready: "{{ 'leader' if __cluster_running or __node_has_data else 'port' }}"
  tasks:
    - name: Converge the data node
      block:
        - name: Install and start the proxy
          ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: converge}
        - name: Install and start HoraeDB
          ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
      rescue: *release_lock

# The keeper moves HoraeMeta's leadership before HoraeMeta forgets the shards of a silent data node.
- name: Install and configure the shard keepers
  hosts: horaemeta
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Converge the shard keeper
      block:
        - name: Install and start the shard keeper
          ansible.builtin.import_role: {name: horaedb.cluster.shard_keeper, tasks_from: converge}
      rescue: *release_lock
