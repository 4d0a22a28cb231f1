---
# A procedure pauses if it needs root on a member's host: to restart a cluster's only member, or to end hung members.
- name: Restart the only member
  ansible.builtin.systemd_service: {name: horaemeta, state: restarted}
  delegate_to: "{{ preflight_result.topology.members[0].host }}"
  when: not horaedb_result.hung
  # The procedure starts the data node again, and then reports the error.
  ignore_errors: true
  ignore_unreachable: true
  register: __horaedb_member

- name: End hung members
  when: horaedb_result.hung | default([]) | length > 0
  block:
    - name: End hung members
      ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: end_hung_members}
      vars:
        operation_hung: "{{ horaedb_result.hung }}"
  rescue:
    # If the procedure has stopped the data node for the only member, it starts the node again and fails.
    - name: Start the data node again
      horaedb.cluster.procedure:
        name: "{{ horaedb_result.unfinished.name }}"
        options: "{{ horaedb_result.unfinished.options }}"
        progress: "{{ horaedb_result.unfinished.progress | combine({'member_error': ([inventory_hostname] | horaedb.cluster.failures(hostvars)).message}) }}"
      when: horaedb_result.unfinished.progress.member_error is defined

    - name: Report the member that still hangs
      ansible.builtin.fail: {msg: "{{ ([inventory_hostname] | horaedb.cluster.failures(hostvars)).message }}"}

- name: Resume the procedure
  horaedb.cluster.procedure:
    name: "{{ horaedb_result.unfinished.name }}"
    options: "{{ horaedb_result.unfinished.options }}"
    progress: "{{ horaedb_result.unfinished.progress | combine({} if horaedb_result.hung else {'member_error': __horaedb_member.msg | default('')}) }}"
  timeout: "{{ horaedb_result.unfinished.options.duration if horaedb_result.unfinished.name is match('move') else 0 }}"
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
