---
# One bare host without a network, which is also the controller. The tests deploy it.
platforms:
  - {name: alone, groups: [horaemeta, horaedb]}
provisioner:
  inventory:
    group_vars:
      all:
        horaemeta_default_cluster_node_count: 1
