---
# For the rescue section of a play: records the failure in the journal, releases the lock and reports the state of the cluster.
- name: End the failed operation
  vars:
    __operation_failures: "{{ ansible_play_hosts_all | horaedb.cluster.failures(hostvars) }}"
    __operation_first_host: "{{ __operation_failures.hosts[0] }}"
    # A play that only checks the request sets __operation_last_message, because the state of the cluster is unchanged.
    __operation_report: "{{ __operation_last_message | default(__operation_end.msg | default(__operation_failures.message)) }}"
  block:
    - name: Release the operation lock
      ansible.builtin.import_tasks: release_lock.yml
      # A playbook that only uses the roles has no lock and no journal entry.
      when: preflight_result.operation | default(none) is not none

    # For notifications. An error in these tasks must not hide the original failure.
    - name: Run the operator's tasks for a failure
      when: (horaedb_cluster_hooks | default({})).failure is defined
      block:
        - name: Run the tasks on the first failed host
          ansible.builtin.include_tasks: "{{ horaedb_cluster_hooks.failure }}"
          vars:
            horaedb_cluster_failure: "{{ __operation_failures.message }}"
          when: inventory_hostname == __operation_first_host
      rescue:
        - name: Report the failure of these tasks
          ansible.builtin.debug:
            msg: "horaedb_cluster_hooks.failure failed: {{ ansible_failed_result.msg | default('see above') }}"

    # Only on the failed hosts, so that the recap shows them. any_errors_fatal and serial stop the others.
    - name: Report the state of the cluster
      ansible.builtin.fail:
        msg: "{{ __operation_report if inventory_hostname == __operation_first_host else 'stopped; see the message of ' ~ __operation_first_host }}"
      when: inventory_hostname in __operation_failures.hosts
