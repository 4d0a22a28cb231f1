---
# Each variable of the data nodes' hosts is changed alone. The tests deploy the cluster.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
