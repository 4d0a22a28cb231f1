---
argument_specs:
  main:
    short_description: Applies the firewall rules and the SELinux settings of a HoraeDB cluster
    description:
      - In your own playbook, run it on all members and data nodes together, before the other roles. It only adds rules; C(horaedb.cluster.site)
        removes former ones.
      - docs/security.md describes its variables, such as C(horaedb_cluster_firewall) and C(horaedb_clients).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
    examples: |
      - hosts: horaemeta:horaedb
        become: true
        roles: [horaedb.cluster.access]
    options: {}
