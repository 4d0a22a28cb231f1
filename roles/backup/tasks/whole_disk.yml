---
# Saves, restores or gives up a stopped data node's directories as a whole: for storage without files by shard, and for the role maintenance.
- name: Work on the whole disk
  vars:
    __horaedb_stop_options:
      duration: "{{ horaedb_downtime_timeout | default(3600) | int }}"
      disk_lost: "{{ __backup_work != 'save' }}"
      brief: "{{ __backup_work == 'save' }}"
  block:
    - name: Check that the data can be copied
      horaedb.cluster.data_copy:
        state: held
        paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
        archive: "{{ lookup('horaedb.cluster.run', 'archive') }}"
        same_disk: "{{ horaedb_data_backup_same_disk | default(false) | bool }}"
      check_mode: true
      changed_when: false
      when: __backup_work == 'save'

    - name: Check the lost disk again
      ansible.builtin.include_tasks: check_lost_disk.yml
      when: __backup_work == 'forget'

    - name: Stop this data node
      ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: take_data_node_out}

    - name: Save the data
      ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: save_data}
      when: __backup_work == 'save'

    - name: Restore the data
      ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: restore_data}
      when: __backup_work == 'restore'

    - name: Forget the lost tables
      ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: forget_data}
      when: __backup_work == 'forget'

    - name: Start this data node
      ansible.builtin.include_role: {name: horaedb.cluster.horaedb, tasks_from: return_data_node}

    - name: Archive the kept files
      ansible.builtin.include_tasks: archive.yml
      when: __backup_work == 'save' and not ansible_check_mode
