---
argument_specs:
  main:
    short_description: Sets up Prometheus, alerts and dashboards for a HoraeDB cluster
    description:
      - It installs a node exporter on members and data nodes, and Prometheus and Alertmanager on the hosts of the group C(monitoring). With
        C(horaedb_monitoring_dir) it writes the files for your own Prometheus.
      - C(horaedb.cluster.site) ends with this role. In your own playbook, run it after the other roles.
      - docs/monitoring.md describes its variables. The other roles need them too, so set them in the inventory, or in the play that runs those roles.
    examples: |
      - hosts: horaemeta:horaedb:monitoring
        become: true
        roles: [horaedb.cluster.monitoring]
    options: {}
