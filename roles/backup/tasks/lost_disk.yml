---
# Recovers the shards of one data node for restore_data.yml and replace_disk.yml, whose own inputs are the consent.
# The first check was before the lock, and the disk may have returned since.
- name: Check the lost disk again
  ansible.builtin.include_tasks: check_lost_disk.yml
  when: __backup_work == 'forget'

- name: Plan the recovery
  ansible.builtin.import_tasks: plan.yml
  vars:
    __backup_request:
      inputs: {source: "{{ horaedb_data_restore_from if __backup_work == 'restore' else 'nothing' }}"}
      consent: "{{ preflight_result.topology.cluster }}"
      empty: "{{ preflight_result.empty_nodes if __backup_checked_disk.is_resumed is defined else [inventory_hostname] }}"
      snapshot: []

# The host may have been reinstalled.
- name: Install and start the proxy
  ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: converge}

- name: Stage HoraeDB
  ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
  vars: {__horaedb_state: staged}

- name: Recover the shards
  ansible.builtin.include_tasks: recover.yml
  when: not ansible_check_mode
