---
# preflight_and_lock.yml selects one host for this step if a shard is forgotten. That host repairs the whole cluster.
# plugins/module_utils/procedures/repair_shards.py
- name: Restore forgotten shards
  hosts: "{{ ['horaedb_to_plan_repair'] | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Repair the shard map
      block:
        - name: Restore forgotten shards
          ansible.builtin.import_role: {name: horaedb.cluster.shard_repair}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
