---
# HoraeDB must be stopped.
- name: Keep its data for the archive
  horaedb.cluster.data_copy:
    state: held
    paths: "{{ lookup('horaedb.cluster.run', 'data_dirs') }}"
    archive: "{{ lookup('horaedb.cluster.run', 'archive') }}"
    same_disk: "{{ horaedb_data_backup_same_disk | default(false) | bool }}"
    root: "{{ horaedb_install_dir | normpath }}"
  register: horaedb_data_copy
  timeout: "{{ horaedb_downtime_timeout | default(3600) | int }}"
  ignore_errors: true

# A backup doesn't change the data, so the data node can run again.
- name: End a failed backup
  when: horaedb_data_copy is failed
  block:
    - name: Start the data node again
      ansible.builtin.include_tasks: return_data_node.yml
  always:
    - name: Report the failed backup
      ansible.builtin.fail: {msg: "{{ horaedb_data_copy.msg }}"}
