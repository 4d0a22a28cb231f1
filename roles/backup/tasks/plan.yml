---
# plugins/module_utils/procedures/plan_recovery.py. __backup_request has its options.
- name: Install restic
  ansible.builtin.include_tasks: restic.yml
  when: __backup_request.inputs.source in ['backup', 'disk'] and horaedb_backup_repository | default('') is truthy

- name: Find the shards on the disks
  horaedb.cluster.procedure: {name: read_disk}
  register: __backup_disk
  when: __backup_request.inputs.source == 'disk'

- name: Plan the recovery
  horaedb.cluster.procedure:
    name: plan_recovery
    host: "{{ planner }}"
    options: "{{ __backup_request | combine({'disks': lookup('horaedb.cluster.run', 'by_host', '__backup_disk', 'disk')}) }}"
    restic_environment: "{{ lookup('horaedb.cluster.run', 'restic_environment') }}"
  vars:
    # The firewalls don't admit a new host yet.
    planner: "{{ (ansible_play_hosts | reject('in', preflight_result.new_hosts) + ansible_play_hosts) | first }}"
  delegate_to: "{{ planner }}"
  register: __backup_plan
  run_once: true
