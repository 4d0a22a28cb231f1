---
# Runs on all data nodes: plugins/module_utils/procedures/restore_moves.py
- name: Read the notes about moved shards
  horaedb.cluster.procedure: {name: read_move_notes}
  register: __shard_move_notes

- name: Locate the moved shards
  horaedb.cluster.procedure:
    name: locate_moved_shards
    options: {notes: "{{ lookup('horaedb.cluster.run', 'by_host', '__shard_move_notes', 'notes') }}", named: "{{ horaedb_shard_moves | default('') }}"}
  register: __shard_move_located
  run_once: true
