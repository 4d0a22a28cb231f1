---
# One host that runs its daemons in podman. The tests build the image and deploy the host.
platforms:
  - {name: one, groups: [horaemeta, horaedb]}
provisioner:
  inventory:
    group_vars:
      all:
        horaemeta_default_cluster_node_count: 1
        # The secrets of tests/support/canary.py. The tests search for leaks of them.
        horaemeta_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_settings: {limiter: {write_block_list: ["key_secret=canary-in-the-file"]}}
        horaedb_users: {tester: canary-of-the-user}
        horaedb_cluster_registry_username: tester
        horaedb_cluster_registry_password: canary-of-the-registry
