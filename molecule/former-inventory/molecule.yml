---
# Release 0.6.0 deploys an unsorted inventory with ansible_ssh_host.
platforms:
  - {name: m2, groups: [horaemeta]}
  - {name: m3, groups: [horaemeta]}
  - {name: m1, groups: [horaemeta, horaedb]}
  - {name: d1, groups: [horaedb]}
