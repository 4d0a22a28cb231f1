---
# Saves HoraeMeta's metadata on every member, and with horaedb_cluster_backup_dir on the controller, too.
# With horaedb_backup_repository, it also saves rows and metadata there.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Save HoraeMeta's metadata
  hosts: horaemeta
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Check every host
      horaedb.cluster.host_check:
      register: preflight_host

    - name: Validate the inventory
      horaedb.cluster.topology_check:
        live: false
        brief: true
        variables: true
        states: "{{ lookup('horaedb.cluster.run', 'by_host', 'preflight_host', 'state') }}"
        configurations: true
      register: preflight_result
      run_once: true
      any_errors_fatal: true

    - name: Save a snapshot on every member
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: snapshot}

    - name: Show the name of the snapshot
      horaedb.cluster.show: {text: "Saved the metadata, without rows, in {{ horaemeta_snapshot.snapshot }} on {{ inventory_hostname }}"}
      when: not ansible_check_mode

    # Only hosts with a snapshot are left in this play.
    - name: Copy a snapshot to the controller
      ansible.builtin.include_role: {name: horaedb.cluster.horaemeta, tasks_from: fetch_snapshot}
      when: horaedb_cluster_backup_dir is defined and not ansible_check_mode
      run_once: true

- name: Save rows and metadata with restic
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    # plugins/module_utils/procedures/backups.py
    - name: Run the job of the backup timer
      horaedb.cluster.procedure:
        name: run_backup
        options:
          python: "{{ lookup('horaedb.cluster.run', 'backup_python') }}"
          with_metadata: true
      when: "'horaedb' in group_names and horaedb_backup_repository | default('') is truthy"
