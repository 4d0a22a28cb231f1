---
# The controller extracts the binaries from upstream's images with skopeo. For local files, URLs and mirrors see docs/programs.md.
horaemeta_binary: docker://apache/horaemeta-server:v2.1.0
horaedb_binary: docker://apache/horaedb-server:v2.1.0

# Neither value can be changed later, and a cluster can't have more data nodes than shards: docs/planning.md
horaemeta_topology_type: static
horaemeta_default_cluster_shard_total: 8

# Tables that clients create delete their rows at this age. Without it, after 7 days: docs/clients.md
horaedb_retention: 90d

# Without this, HoraeDB loses writes that it forwards to a starting data node. Not for Debian 11 or a single member: docs/clients.md
meta_proxy_check_writes: true

# Each table has one copy. With these two, the data nodes save it every 5 minutes: docs/backup.md
# horaedb_backup_repository: /mnt/backups
# horaedb_backup_password: take-this-from-a-vault

# Only the cluster's hosts reach HoraeMeta, which has no passwords. For users, HTTPS and a list of clients, see docs/security.md.
horaedb_cluster_firewall: true
