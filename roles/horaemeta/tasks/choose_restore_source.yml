---
- name: Fetch the metadata from restic's repository
  when: horaemeta_restore_from | default('') == 'backup' and 'backup' not in ansible_play_hosts_all
  run_once: true
  block:
    - name: Install restic
      ansible.builtin.include_role: {name: horaedb.cluster.backup, tasks_from: restic}
    - name: Fetch the last snapshot
      horaedb.cluster.procedure:
        name: fetch_metadata
        options: {folder: "{{ horaemeta_snapshot_dir | normpath }}"}
        restic_environment: "{{ lookup('horaedb.cluster.run', 'restic_environment') }}"
      register: __horaemeta_fetched
    - name: End check mode without the snapshot
      ansible.builtin.meta: end_play
      when: ansible_check_mode

- name: Find sources for the restore
  horaedb.cluster.meta_restore:
    state: listed
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    snapshot_dir: "{{ horaemeta_snapshot_dir | normpath }}"
    etcdctl: "{{ horaemeta_etcdctl | default('etcdctl') }}"
  register: __horaemeta_source

- name: Choose the source
  ansible.builtin.set_fact:
    __horaemeta_source: "{{ ansible_play_hosts_all | horaedb.cluster.metadata_source(hostvars, '__horaemeta_source', source) }}"
  vars:
    source: "{{ inventory_hostname ~ ':' ~ __horaemeta_fetched.path if __horaemeta_fetched.path is defined else horaemeta_restore_from | default(none) }}"
  run_once: true

- name: Require a source for the restore
  ansible.builtin.fail:
    msg: "{{ __horaemeta_source.refusal.splitlines()[0] }}"
  when: __horaemeta_source.refusal | length > 0
  run_once: true

- name: Refuse a missing snapshot on the controller
  ansible.builtin.fail:
    msg: >-
      horaemeta_restore_from is {{ __horaemeta_source.path }}, which isn't a file on the controller. No host has been touched. Correct the path, or omit the
      variable to list the sources on the members.
  when: not __horaemeta_source.host and __horaemeta_source.path is not file
  run_once: true

- name: Show the source
  horaedb.cluster.show:
    text: The source is {{ __horaemeta_source.path }} on {{ __horaemeta_source.host or 'the controller' }}.
  run_once: true

# plugins/module_utils/procedures/newer_tables.py
- name: List the tables that the source lacks
  horaedb.cluster.procedure:
    name: list_newer_tables
    options: &options
      source: "{{ __horaemeta_source.path }}"
      logs: >-
        {{ groups['horaedb'] | default([]) | map('extract', hostvars) | selectattr('horaedb_logged_tables', 'defined')
           | map(attribute='horaedb_logged_tables.shards') | list }}
  delegate_to: "{{ __horaemeta_source.host or inventory_hostname }}"
  when: __horaemeta_source.host | length > 0
  run_once: true

- name: List the tables that the file lacks
  horaedb.cluster.procedure: {name: list_newer_tables, options: *options}
  delegate_to: localhost
  vars: {ansible_become: false}
  when: not __horaemeta_source.host
  run_once: true
