---
# Before the lock is acquired, so that a refusal touches no host.
- name: Check the request for a backup
  when: __backup_work == 'save'
  block:
    - name: Read the data directories
      horaedb.cluster.topology_check:
        live: false
        brief: true
      register: __validated # noqa var-naming[no-role-prefix] (the same result as in validate.yml)
      run_once: true

    - name: Refuse remote storage
      ansible.builtin.fail:
        msg: >-
          The data of {{ inventory_hostname }} is in remote storage, so a copy of its disk would contain no rows. Back up the remote storage itself, and
          HoraeMeta's metadata with horaedb.cluster.backup. No host has been touched.
      when: inventory_hostname in __validated.topology.nodes | rejectattr('store_dir') | rejectattr('wal_dir') | map(attribute='host')

    - name: Check that a backup directory was given
      ansible.builtin.fail:
        msg: >-
          Set the directory for the copies, on another disk or a network share that is mounted on the data nodes: -e horaedb_data_backup_dir=/mnt/backups.
          No host has been touched.
      when: not horaedb_data_backup_dir | default('') is match('/')
      run_once: true

- name: Check the request for a lost disk
  ansible.builtin.include_tasks: check_lost_disk.yml
  when: __backup_work != 'save'
