---
# For the rescue section of a play: records the failure in the journal, releases the lock and reports the state of the cluster.
- name: End the failed operation
  vars:
    __operation_failures: "{{ ansible_play_hosts_all | horaedb.cluster.failures(hostvars) }}"
  block:
    - name: Release the operation lock
      ansible.builtin.import_tasks: release_lock.yml
      # A playbook that only uses the roles has no lock and no journal entry.
      when: preflight_result.operation | default(none) is not none

    - name: Clean up after a failed data backup
      ansible.builtin.include_role:
        name: horaedb.cluster.horaedb
        tasks_from: release_copies
      when: maintenance_data | default('') == 'save'

    # For notifications. An error in these tasks must not hide the original failure.
    - name: Run the operator's tasks for a failure
      when: (horaedb_cluster_hooks | default({})).failure is defined
      block:
        - name: Run the tasks on the first failed host
          ansible.builtin.include_tasks: "{{ horaedb_cluster_hooks.failure }}"
          vars:
            horaedb_cluster_failure: "{{ __operation_failures.message }}"
          when: inventory_hostname == __operation_failures.hosts[0]
      rescue:
        - name: Report the failure of these tasks
          ansible.builtin.debug:
            msg: "horaedb_cluster_hooks.failure failed: {{ ansible_failed_result.msg | default('see above') }}"

    # Only on the failed hosts, so that the recap shows them. any_errors_fatal and serial stop the others.
    - name: Report the state of the cluster
      ansible.builtin.fail:
        msg: >-
          {{ 'stopped; see the message of ' ~ __operation_failures.hosts[0] if inventory_hostname != __operation_failures.hosts[0]
             else __step.last_message | default('The run was refused for the reason above.', true) if __step.only_checks | default(false)
             else __operation_end.msg | default(__operation_failures.message) }}
      when: inventory_hostname in __operation_failures.hosts
