---
# Installs a timer on every member that saves HoraeMeta's metadata:  -e horaemeta_snapshot_calendar=daily   An empty value removes the timer.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Schedule snapshots of HoraeMeta's metadata
  hosts: horaemeta
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Validate the inventory
      horaedb.cluster.topology_check:
        live: false
        brief: true
        variables: true
      register: preflight_result
      run_once: true
      any_errors_fatal: true

    - name: Keep the settings of an existing timer
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: check_schedule}

    - name: Create the timer
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: schedule_snapshots}
      when: horaemeta_snapshot_calendar | default('') is truthy

    - name: Remove the timer
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: unschedule_snapshots}
      when: horaemeta_snapshot_calendar | default('') is falsy
