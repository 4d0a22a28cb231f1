---
# Runs roles/ROLE/tasks/TASKS.yml on one host at a time, between the operator's hooks. The first failure releases the operation lock and ends the run,
# before a second host is down.
- name: "{{ __step.name | default('No step') }}"
  hosts: "{{ __step.groups | default([]) | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  serial: 1
  tasks:
    - name: Run the step
      block:
        - name: Begin with the next host
          ansible.builtin.include_role: {name: "horaedb.cluster.{{ __step_part.role }}", tasks_from: "{{ __step_part.tasks }}", rolespec_validate: false}
          loop: >-
            {{ [{'role': 'operation', 'tasks': 'before_host'}, __step, {'role': 'operation', 'tasks': 'after_host'}]
               if __step.hooks | default(true) and (horaedb_cluster_hooks is defined or horaedb_cluster_pause is defined) else [__step] }}
          loop_control: {loop_var: __step_part, label: "{{ __step_part.tasks }}"}
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
