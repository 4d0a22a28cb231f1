---
# Dynamic topology with S3 and Kafka, which the tests start on this machine. The tests deploy the hosts.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3, groups: [horaedb]}
provisioner:
  inventory:
    group_vars:
      all:
        horaemeta_topology_type: dynamic
