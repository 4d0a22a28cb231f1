---
# The controller extracts the binaries from upstream's images with skopeo. For local files, URLs and mirrors see docs/programs.md.
horaemeta_binary: docker://apache/horaemeta-server:v2.1.0
horaedb_binary: docker://apache/horaedb-server:v2.1.0

horaemeta_topology_type: dynamic
horaemeta_default_cluster_node_count: 3

# In dynamic topology both the object store and the WAL must be remote. With local disks, rows are lost when a shard moves.
# Every data node tests its connection to both before anything is changed: docs/storage.md.
horaedb_object_store:
  type: S3
  region: eu-central-1
  # URL without a path; the bucket is added (path style). The default scheme is https; http://192.0.2.7:9000 works too.
  endpoint: https://s3.example.com
  bucket: horaedb
  # Use a separate prefix for each cluster, because object names don't contain the cluster's name. A marker object under the prefix identifies its cluster.
  prefix: production
  # Encrypt these two with: ansible-vault encrypt_string
  key_id: "{{ vault_horaedb_s3_key_id }}"
  key_secret: "{{ vault_horaedb_s3_key_secret }}"
horaedb_wal:
  type: Kafka
  kafka:
    client:
      # Use a separate Kafka cluster for each HoraeDB cluster, because topic names don't contain the cluster's name. Only PLAINTEXT listeners are supported.
      boost_brokers: [kafka1.example.com:9092, kafka2.example.com:9092, kafka3.example.com:9092]

# Only the cluster's hosts reach HoraeMeta, which has no passwords. For users, HTTPS and a list of clients, see docs/security.md.
horaedb_cluster_firewall: true
