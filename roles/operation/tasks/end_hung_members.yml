---
# Runs on the host of each hung member, because ending it requires root there. The shard keeper may already have ended it.
- name: Renew the operation lock
  ansible.builtin.include_tasks: renew_lock.yml
  vars:
    operation_step: end the member on {{ operation_hung | join(', ') }}, which hangs
  when: preflight_result.operation | default(none) is not none

- name: End hung members
  horaedb.cluster.meta_leader:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    state: cured
    host: "{{ item }}"
  delegate_to: "{{ item }}"
  loop: "{{ operation_hung }}"
  register: __operation_ended

# A handler would print too late, and not at all after a failure.
- name: Name the ended members
  horaedb.cluster.show:
    text: "{{ __operation_ended.results | select('changed') | map(attribute='msg') | join('\n') }}"
  when: __operation_ended is changed  # noqa: no-handler
