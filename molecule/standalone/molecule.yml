---
platforms:
  # Deployed by converge.yml as in inventories/standalone: as root, both daemons on one host.
  - {name: one, groups: [horaemeta, horaedb]}
  # Deployed by the tests, as an operator who isn't root.
  - {name: meta}
  - {name: data}
provisioner:
  inventory:
    group_vars:
      all:
        horaemeta_default_cluster_node_count: 1
        # The secrets of tests/support/canary.py. The tests search for leaks of them.
        horaemeta_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_settings: {limiter: {write_block_list: ["key_secret=canary-in-the-file"]}}
        horaedb_cluster_registry_username: tester
        horaedb_cluster_registry_password: canary-of-the-registry
scenario:
  test_sequence: [destroy, syntax, create, converge, idempotence, verify, destroy]
