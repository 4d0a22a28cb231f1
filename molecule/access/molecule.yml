---
# Users, the firewall and HTTPS, beside ufw and firewalld. `spare` is a client, an unauthorized host, and later a member. The test deploys the cluster.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: meta2, groups: [horaemeta]}
  - {name: meta3, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
  - {name: spare}
