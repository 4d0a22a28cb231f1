---
- name: Find forgotten shards
  horaedb.cluster.shard_assignment:
    topology: &topology "{{ lookup('horaedb.cluster.run', 'topology') }}"
    shards: &assignment "{{ horaedb_assignment_file | horaedb.cluster.read_assignment if horaedb_assignment_file | default('') else {} }}"
  register: __shard_repair_plan

# Needed without a record, and to check the operator's file. An unreadable disk only makes the proposal doubtful.
- name: Find the shards on the data nodes' disks
  horaedb.cluster.shard_evidence: {topology: *topology, host: "{{ item }}"}
  delegate_to: "{{ item }}"
  loop: "{{ preflight_result.topology.nodes | map(attribute='host') if __shard_repair_plan.unplaced or horaedb_assignment_file | default('') else [] }}"
  register: __shard_repair_nodes
  ignore_unreachable: true
  failed_when: false

- name: Plan the repair
  horaedb.cluster.procedure:
    name: plan_repair
    options:
      assignment: *assignment
      disks: "{{ __shard_repair_nodes.results | selectattr('shards', 'defined') | items2dict('item', 'shards') }}"
      from_evidence: "{{ horaedb_repair_from_evidence | default(false) | bool }}"
  register: __shard_repair_plan
