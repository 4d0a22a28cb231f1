---
# Three members and three data nodes in static topology, the usual deployment.
provisioner:
  inventory:
    group_vars:
      all:
        # The tests search for leaks of these values (tests/test_secrets.py).
        horaemeta_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        horaedb_environment: {HORAE_TEST_PASSWORD: canary-in-the-environment}
        # A secret in a setting that needs no remote storage: a list of tables that can't be written, one with an odd name.
        horaedb_settings: {limiter: {write_block_list: ["key_secret=canary-in-the-file"]}}
scenario:
  test_sequence: [destroy, syntax, create, prepare, converge, idempotence, verify, destroy]
