---
# Preflight refuses mistakes without changing a host. The tests deploy the cluster when they need it.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3, groups: [horaedb]}
  - {name: spare}
  - {name: nopy, without_python: true}
