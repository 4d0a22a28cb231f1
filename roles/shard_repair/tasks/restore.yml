---
- name: Restore forgotten shards
  horaedb.cluster.procedure:
    name: restore_shards
    options:
      assignment: "{{ horaedb_assignment_file | horaedb.cluster.read_assignment if horaedb_assignment_file | default('') else {} }}"
      disks: "{{ __shard_repair_plan.disks | default({}) }}"
      from_evidence: "{{ horaedb_repair_from_evidence | default(false) | bool }}"
