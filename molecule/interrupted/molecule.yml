---
# Bare hosts. The tests deploy them and repeatedly kill ansible-playbook.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
