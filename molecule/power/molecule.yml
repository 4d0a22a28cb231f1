---
# Power cuts that lose the page cache. Needs the real daemons, root, and loop devices.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: db3, groups: [horaedb]}
  # Each of these is a cluster of its own.
  - {name: former}
  - {name: ext4}
  - {name: xfs}
  - {name: large}
  - {name: limits}
