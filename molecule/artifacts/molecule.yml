---
# One bare host. The tests deploy it from a registry that they start on this machine's loopback address.
platforms:
  - {name: one, groups: [horaemeta, horaedb]}
provisioner:
  inventory:
    group_vars:
      all:
        horaemeta_default_cluster_node_count: 1
