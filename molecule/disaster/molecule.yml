---
# Lost disks, lost quorums and a stop of the whole cluster. The tests deploy the cluster.
provisioner:
  inventory:
    group_vars:
      all:
        # The tests search the description of a backup for these values.
        horaemeta_environment: &canary {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_environment: *canary
        horaedb_settings: {limiter: {write_block_list: ["key_secret=canary-in-the-file"]}}
