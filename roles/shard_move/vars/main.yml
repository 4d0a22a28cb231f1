---
# The role may run on a member, which lacks the variables of the data nodes.
__shard_move_nodes: "{{ preflight_result.topology.nodes | map(attribute='host') | list }}"
__shard_move_named: >-
  {{ ([horaedb_shard_moves | default('')] + __shard_move_nodes | map('extract', hostvars) | map(attribute='horaedb_shard_moves', default='') | list)
     | select | unique | join(',') }}
# The lowest limit of any host applies.
__shard_move_limit: >-
  {{ ([horaedb_transfer_limit | default(0) | int] + __shard_move_nodes | map('extract', hostvars) | map(attribute='horaedb_transfer_limit', default=0) | list)
     | map('int') | select | sort | first | default(50) }}
__shard_move_port: "{{ hostvars[__shard_move.source].horaedb_transfer_port | default(8873, true) | int }}"
