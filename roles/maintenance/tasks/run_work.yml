---
- name: Run the maintenance
  block:
    - name: Renew the operation lock
      ansible.builtin.include_role:
        name: horaedb.cluster.operation
        tasks_from: renew_lock
      vars:
        operation_step: work on {{ inventory_hostname }}
        operation_lock_ttl: "{{ (horaedb_downtime_timeout | default(600) | int) + 600 }}"
      # With two members, there is no quorum during the downtime. The lock was renewed for this time before.
      when: not __maintenance_has.member or preflight_result.topology.members | length != 2

    - name: Run the operator's command
      ansible.builtin.shell: "{{ horaedb_downtime_command }}" # noqa command-instead-of-shell
      changed_when: true
      timeout: "{{ horaedb_downtime_timeout | default(600) | int }}"
      when: horaedb_downtime_command is defined

    - name: Reboot the host
      ansible.builtin.reboot:
        reboot_timeout: "{{ horaedb_downtime_timeout | default(600) | int }}"
      when: horaedb_downtime_reboot | default(false) | bool
  always:
    # Also after a failure, because two members have no quorum while one is down.
    - name: Start the member again
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: return_member}
      when: __maintenance_has.member
