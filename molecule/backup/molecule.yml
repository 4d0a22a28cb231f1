---
# Backups and recoveries under a real load. Needs the real daemons.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3, groups: [horaedb]}
  - {name: db4}
  - {name: client}
