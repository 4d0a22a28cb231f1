---
argument_specs:
  main:
    short_description: The former name of the role preflight
    description:
      - For playbooks written for release 0.4.0 or earlier. Use the role preflight in new playbooks.
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - hosts: horaemeta:horaedb
        become: true
        roles: [horaedb.cluster.guard]
    options: {}
