---
# Runs roles/ROLE/tasks/TASKS.yml on all hosts of the groups at once. A failure on any host releases the operation lock and ends the run.
- name: "{{ __step.name | default('No step') }}"
  # A group of selected hosts only exists if it has a host.
  hosts: "{{ __step.groups | default([]) | select('in', groups) }}"
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  tasks:
    - name: Run the step
      block:
        - name: Run the tasks of the role
          ansible.builtin.import_role:
            # The defaults let tools load this file without a step. It has no hosts then.
            name: "horaedb.cluster.{{ __step.role | default('operation') }}"
            tasks_from: "{{ __step.tasks | default('main') }}"
            rolespec_validate: false
      rescue:
        - name: Release the lock and report the failure
          ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: fail}
