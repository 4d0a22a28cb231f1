---
argument_specs:
  main:
    short_description: Saves a cluster's rows and metadata with restic
    description:
      - Installs the backup timers on the data nodes of a running cluster, and saves once. C(horaedb.cluster.site) does the same. See docs/backup.md.
      - docs/inputs.md describes C(horaedb_backup_repository) and the other variables. An empty repository removes the timers.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - hosts: horaedb
        become: true
        roles: [horaedb.cluster.backup]
    options: {}
