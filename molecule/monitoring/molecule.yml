---
# Prometheus and Alertmanager watch a cluster with users and a firewall. The tests deploy it.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3}
  - {name: mon1, groups: [monitoring]}
