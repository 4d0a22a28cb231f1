---
- name: Find sources for the restore
  horaedb.cluster.meta_restore:
    state: listed
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    host: "{{ inventory_hostname }}"
    snapshot_dir: "{{ horaemeta_snapshot_dir | normpath }}"
    etcdctl: "{{ horaemeta_etcdctl | default('etcdctl') }}"
  register: __horaemeta_source

- name: Choose the source
  ansible.builtin.set_fact:
    __horaemeta_source: "{{ ansible_play_hosts_all | horaedb.cluster.metadata_source(hostvars, '__horaemeta_source', horaemeta_restore_from | default(none)) }}"
  run_once: true

- name: Require a source for the restore
  ansible.builtin.fail:
    msg: "{{ __horaemeta_source.refusal }}"
  when: __horaemeta_source.refusal | length > 0
  run_once: true
