---
# The controller extracts the binaries from upstream's images with skopeo. For local files, URLs and mirrors see docs/programs.md.
horaemeta_binary: docker://apache/horaemeta-server:v2.1.0
horaedb_binary: docker://apache/horaedb-server:v2.1.0
horaemeta_default_cluster_node_count: 1

# Only the cluster's hosts reach HoraeMeta, which has no passwords. For users, HTTPS and a list of clients, see docs/security.md.
horaedb_cluster_firewall: true
