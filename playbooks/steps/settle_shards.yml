---
# Only in dynamic topology. Data nodes that gave shards away while they ran must be restarted before a shard returns to them: docs/storage.md
- name: Wait for the shards to settle
  hosts: "{{ ['horaedb_with_moving_shards'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Find data nodes that gave shards away
      block:
        - name: Wait for the shards to settle
          block:
            - name: Wait for the shards of joined data nodes
              ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: wait_ready}
              run_once: true
              vars: {operation_settled: true}
            # Check mode records nothing in the cluster, so it uses the result of preflight.
            - name: Record the data nodes that gave shards away
              ansible.builtin.set_fact:
                horaedb_former_owner:
                  stale: >-
                    {{ inventory_hostname in operation_wait_ready.former_owners | default([])
                       + (preflight_result.former_owners if ansible_check_mode else []) }}
          # A restart may bring the shards back. Otherwise the final test reports them.
          rescue:
            - name: Show the missing shards and continue
              horaedb.cluster.show: {text: "{{ ansible_failed_result.msg }}"}
              run_once: true
            - name: Clear the recorded failure
              ansible.builtin.set_fact: {ansible_failed_result: {}}
            # A failed run_once task marks all hosts as failed, and the rescue only clears the first.
            - name: Continue on all hosts
              ansible.builtin.meta: clear_host_errors
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
