---
# Takes over a running cluster that was started by hand, with its data, one host at a time.
# The first run only reads the hosts, writes the variables beside the inventory, and stops. The second run replaces the daemons.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Read the running daemons
  hosts: horaemeta:horaedb
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Examine the daemons
      ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: examine_former}

- name: Run preflight and acquire the operation lock
  ansible.builtin.import_playbook: steps/preflight_and_lock.yml
  vars: {preflight_moved: "{{ ansible_play_hosts_all }}"}

- name: Check the monitoring hosts
  ansible.builtin.import_playbook: steps/check_monitoring.yml

- name: Check and order the takeover
  hosts: horaemeta:horaedb
  <<: *connection
  any_errors_fatal: true
  vars: {__operation_last_message: The run was refused for the reason above.}
  tasks:
    - name: Check and order the takeover
      block:
        - name: Check the cluster and show the plan
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: plan_takeover}

        - name: Select the daemons to take over
          ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
          loop: "{{ [] if ansible_check_mode else __takeover.order }}"
          loop_control: {label: "{{ item.host }}"}
          changed_when: false

        - name: Select the host that records the node count
          ansible.builtin.add_host: {name: "{{ ansible_play_hosts_all[0] }}", groups: horaedb_to_count}
          changed_when: false
          when: __takeover.order | length > 0 and not ansible_check_mode
      rescue: &release_lock
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}

- name: Record the daemons, the shards and the metadata
  hosts: "{{ ['horaemeta_to_take_over', 'horaedb_to_take_over'] | select('in', groups) }}"
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Prepare the takeover
      block:
        - name: Record the former daemons
          horaedb.cluster.procedure:
            name: record_former
            options: {daemon: "{{ item }}", former: "{{ lookup('ansible.builtin.vars', '__former_' ~ item).former }}"}
          loop: [horaemeta, horaedb]
          when: item ~ '_to_take_over' in group_names

        - name: Restore forgotten shards
          horaedb.cluster.procedure:
            name: restore_shards
            options: "{{ __takeover_repair }}"
          run_once: true

        - name: Test the cluster and record its shards
          ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: wait_ready}
          vars: {operation_prove: true, operation_goes_on: true}
          run_once: true

        - name: Save a snapshot on every member
          ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: snapshot}
          when: "'horaemeta_to_take_over' in group_names"
      rescue: *release_lock

- name: Admit the hosts in the firewalls
  ansible.builtin.import_playbook: steps/admit_hosts.yml

- name: Take over the members
  hosts: "{{ ['horaemeta_to_take_over'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Take over one member
      block:
        - &before_host
          name: Pause and run the hook before_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: before_host}
          when: &has_hooks horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined
        - name: Take over this member
          ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: take_over}
        - &after_host
          name: Run the hook after_host
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: after_host}
          when: *has_hooks
      rescue: *release_lock

# They end a leader that hangs after one of the next moves of the leadership.
- name: Start the shard keepers
  hosts: "{{ 'horaemeta' if 'horaedb_to_take_over' in groups else [] }}"
  <<: *connection
  any_errors_fatal: true
  tasks:
    - name: Converge the shard keeper
      block:
        - name: Install and start the shard keeper
          ansible.builtin.import_role: {name: horaedb.cluster.shard_keeper, tasks_from: converge}
      rescue: *release_lock

- name: Take over the data nodes
  hosts: "{{ ['horaedb_to_take_over'] | select('in', groups) }}"
  <<: *connection
  serial: 1
  tasks:
    - name: Take over one data node
      block:
        - *before_host
        - name: Take over this data node
          ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: take_over}
        - *after_host
      rescue: *release_lock

# In check mode the former daemons still have the ports, so the run ends with the plan.
- name: Install and configure without restarting running daemons
  ansible.builtin.import_playbook: steps/converge.yml
  when: &is_taken_over not (ansible_check_mode and __takeover.order)

- name: Restore forgotten shards
  ansible.builtin.import_playbook: steps/repair_shards.yml
  when: *is_taken_over

- name: Restart changed daemons, one host at a time
  ansible.builtin.import_playbook: steps/roll.yml
  when: *is_taken_over

- name: Offer HTTPS and close former ports
  ansible.builtin.import_playbook: steps/finish_changes.yml
  when: *is_taken_over

- name: Test the cluster and release the lock
  ansible.builtin.import_playbook: steps/verify.yml
  when: *is_taken_over

- name: Set up the monitoring
  ansible.builtin.import_playbook: steps/monitor.yml
  when: *is_taken_over

- name: Set up the backups
  ansible.builtin.import_playbook: steps/back_up.yml
  when: *is_taken_over
