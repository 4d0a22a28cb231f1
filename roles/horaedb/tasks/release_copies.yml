---
# After a failed backup, the kept data would take more space every day. Unreachable data nodes delete it with the next backup.
- name: Delete the kept data of earlier backups
  horaedb.cluster.data_copy:
    state: released
    paths: "{{ hostvars[item].horaedb_data_copy.held }}"
  delegate_to: "{{ item }}"
  loop: "{{ ansible_play_hosts_all | select('in', groups['horaedb']) }}"
  when: (hostvars[item].horaedb_data_copy | default({})).held | default([]) | length > 0
  failed_when: false  # The operator needs the backup's error.
  ignore_unreachable: true
