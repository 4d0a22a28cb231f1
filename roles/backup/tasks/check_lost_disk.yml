---
- name: Check that one data node was given
  ansible.builtin.fail:
    msg: "Name the data node that has lost its disk: --limit HOST, one of {{ groups['horaedb'] | join(', ') }}. No host has been touched."
  when: ansible_play_hosts_all | length != 1
  run_once: true

- name: Check this host
  horaedb.cluster.host_check:
  register: preflight_host # noqa var-naming[no-role-prefix] (the same result as in preflight)

# A data node whose port was changed is queried at its current port.
- name: Validate the inventory
  horaedb.cluster.topology_check:
    live: false
    brief: true
    states: "{{ {inventory_hostname: preflight_host.state} }}"
  register: __validated # noqa var-naming[no-role-prefix] (the same result as in validate.yml)

# plugins/module_utils/procedures/lost_disk.py
- name: Check the lost data
  horaedb.cluster.procedure:
    name: "{{ 'check_restore' if __backup_work == 'restore' else 'check_loss' }}"
    topology: "{{ __validated.topology_json }}"
    options: >-
      {{ dict(archive=horaedb_data_restore_from | default(''), confirmation=horaedb_lost_disk | default('')) if __backup_work == 'restore'
         else dict(host_state=preflight_host.state, confirmation=horaedb_lost_disk | default('')) }}
  register: __backup_checked_disk
