---
# Stops all members of a cluster without a quorum and restores the same metadata on each. Use any_errors_fatal. The members aren't started here, because
# they must start together. docs/backup.md
- name: Choose the source
  ansible.builtin.include_tasks: choose_restore_source.yml
  when: __horaemeta_source is not defined

- name: Restore the metadata
  when: not ansible_check_mode
  block:
    - name: Copy the source to every member
      block:
        - name: Create a folder on the controller
          ansible.builtin.tempfile:
            state: directory
            suffix: .horaemeta
          register: __horaemeta_folder
          delegate_to: localhost
          vars: {ansible_become: false}
          run_once: true

        - name: Fetch the source from its member
          ansible.builtin.fetch:
            src: "{{ __horaemeta_source.path }}"
            dest: "{{ __horaemeta_folder.path }}/source"
            flat: true
          delegate_to: "{{ __horaemeta_source.host or inventory_hostname }}"
          when: __horaemeta_source.host | length > 0
          run_once: true

        - name: Create the snapshot directory
          ansible.builtin.file:
            path: "{{ horaemeta_snapshot_dir | normpath }}"
            state: directory
            mode: "0700"

        - name: Copy the source to the members
          ansible.builtin.copy:
            src: "{{ __horaemeta_folder.path ~ '/source' if __horaemeta_source.host else __horaemeta_source.path }}"
            dest: "{{ horaemeta_snapshot_dir | normpath }}/restored"
            mode: "0600"
      always:
        - name: Remove the folder
          ansible.builtin.file:
            path: "{{ __horaemeta_folder.path }}"
            state: absent
          delegate_to: localhost
          vars: {ansible_become: false}
          run_once: true

    # A reinstalled host doesn't have this user yet. The later steps install everything else.
    - name: Create the user that owns the data
      horaedb.cluster.procedure:
        name: create_account
        options: {user: "{{ horaemeta_user }}", home: "{{ horaemeta_data_dir | normpath }}"}

    - name: Prepare the restored directories
      horaedb.cluster.meta_restore:
        state: staged
        topology: "{{ preflight_result.topology_json }}"
        host: "{{ inventory_hostname }}"
        source: "{{ horaemeta_snapshot_dir | normpath }}/restored"
        time: "{{ preflight_result.operation.since }}"
        etcdctl: "{{ horaemeta_etcdctl | default('etcdctl') }}"

    - name: Stop HoraeMeta and replace its directories
      horaedb.cluster.meta_restore:
        state: restored
        topology: "{{ preflight_result.topology_json }}"
        host: "{{ inventory_hostname }}"
        user: "{{ horaemeta_user }}"
        time: "{{ preflight_result.operation.since }}"
