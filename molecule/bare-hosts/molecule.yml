---
# Hosts with two networks and without the packages that the roles install. Also run this with LAB_DISTRO=bullseye and trixie.
# bullseye needs real daemons that are linked for it, because its etcd is too old for the simulator.
platforms:
  - {name: h1, groups: [horaemeta, horaedb]}
  - {name: h2, groups: [horaemeta, horaedb]}
  - {name: h3, groups: [horaemeta]}
  - {name: mon, groups: [monitoring]}
