---
# Shards move in a static cluster with a single member, S3 and Kafka. The tests start the storage on this machine and deploy the hosts.
platforms:
  - {name: meta1, groups: [horaemeta]}
  - {name: db1, groups: [horaedb]}
  - {name: db2, groups: [horaedb]}
