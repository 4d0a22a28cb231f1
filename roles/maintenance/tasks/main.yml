---
# The data node stops before the member and starts after it. A cluster's only member keeps running until the work itself stops it, because it has the lock.
- name: Work on the data node's disk
  ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: whole_disk}
  vars: {__backup_work: "{{ maintenance_data }}"}
  when: inventory_hostname in groups['horaedb'] and maintenance_data is truthy

- name: Stop this data node
  ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: take_data_node_out}
  when: __maintenance_has.node and horaedb_downtime | default('begin') == 'begin'

- name: Stop this member
  ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: take_member_out}
  when: __maintenance_has.member and __maintenance_has.work and preflight_result.topology.members | length > 1

- name: Run the maintenance
  when: __maintenance_has.work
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

- name: Start this data node
  ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: return_data_node}
  when: __maintenance_has.node and horaedb_downtime | default('end') == 'end'
