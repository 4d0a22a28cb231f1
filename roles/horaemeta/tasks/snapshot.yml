---
# Saves HoraeMeta's metadata on the disk of every member.
- name: Save HoraeMeta's metadata
  horaedb.cluster.meta_snapshot:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    host: "{{ inventory_hostname }}"
    path: "{{ horaemeta_snapshot_dir | normpath }}"
    keep: "{{ horaemeta_snapshot_keep | int }}"
  register: horaemeta_snapshot
