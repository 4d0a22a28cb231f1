---
# All keys of HoraeMeta 2.1.0's TOML file, from its sources. docs/configuration.md is generated from this file;
# plugins/plugin_utils/schema/keys.py explains the fields. A later version has its own file, which may extend this one.
daemon: horaemeta
title: HoraeMeta
version: 2.1.0
unknown_root: ignored
keys_any_case: true
byte_order_mark: false
rules: [etcd_files]

wrong:
  default-http-port:
    text: It is in upstream's cluster samples and has no effect.
    use: http-port

wrong_environment:
  AUTO?COMPACTION?MODE:
    text: HoraeMeta reads AUTO-COMPACTION-MODE, which neither systemd nor a shell can set.
    use: auto-compaction-mode

keys:
  log:
    doc: Log.
    keys:
      level:
        {type: choice, any_case: true, choices: [debug, info, warn, error, dpanic, panic, fatal], default: info, env: LEVEL,
         doc: Minimum level. HoraeMeta panics at start with any other value.}
      file: {type: text, default: stdout, doc: Output.}
  etcd-log:
    doc: Log of the embedded etcd.
    keys:
      level:
        {type: choice, any_case: true, choices: [debug, info, warn, error, dpanic, panic, fatal], default: info, env: LEVEL,
         doc: Minimum level. HoraeMeta panics at start with any other value.}
      file: {type: text, default: stdout, unused: true, doc: Output. etcd always logs to etcd.log in data-dir.}
  flow-limiter:
    doc: Rate limit for requests.
    keys:
      enable: {type: bool, default: true, env: FLOW_LIMITER_ENABLE, doc: Turn it on.}
      limit: {type: int, min: 1, default: 10000, env: FLOW_LIMITER_LIMIT, doc: Requests per second.}
      burst: {type: int, min: 1, default: 100000, env: FLOW_LIMITER_BURST, doc: Maximum burst of requests.}
  enable-embed-etcd: {type: bool, default: true, env: ENABLE_EMBED_ETCD, change: never, doc: Run the embedded etcd. This collection supports true only.}
  etcd-ca-cert-path: {type: text, default: "", env: ETCD_CA_CERT_PATH, doc: CA certificate for an external etcd.}
  etcd-key-path: {type: text, default: "", env: ETCD_KEY_PATH, doc: Key for an external etcd.}
  etcd-cert-path: {type: text, default: "", env: ETCD_CERT_PATH, doc: Certificate for an external etcd.}
  etcd-start-timeout-ms:
    {type: int, unit: ms, min: 1, default: 60000, env: ETCD_START_TIMEOUT_MS,
     doc: Time that a member waits for a quorum. Then it exits with code 0.}
  etcd-call-timeout-ms: {type: int, unit: ms, min: 1, default: 5000, env: ETCD_CALL_TIMEOUT_MS, doc: Timeout of a call to etcd.}
  etcd-max-txn-ops: {type: int, min: 1, default: 128, env: ETCD_MAX_TXN_OPS, doc: Maximum number of operations in an etcd transaction.}
  grpc-handle-timeout-ms: {type: int, unit: ms, min: 1, default: 60000, env: GRPC_HANDLER_TIMEOUT_MS, doc: Timeout of a gRPC request.}
  grpc-service-max-send-msg-size:
    {type: int, unit: bytes, min: 1, default: 209715200, env: GRPC_SERVICE_MAX_SEND_MSG_SIZE,
     doc: Maximum size of a sent message.}
  grpc-service-max-recv-msg-size:
    {type: int, unit: bytes, min: 1, default: 104857600, env: GRPC_SERVICE_MAX_RECV_MSG_SIZE,
     doc: Maximum size of a received message.}
  grpc-service-keep-alive-ping-min-interval-sec:
    {type: int, unit: s, min: 0, default: 20, env: GRPC_SERVICE_KEEP_ALIVE_PING_MIN_INTERVAL_SEC, doc: Minimum interval between pings of a client.}
  lease-sec: {type: int, unit: s, min: 1, default: 10, env: LEASE_SEC, doc: Time to live of the leader's lease.}
  node-name: {type: text, filled: true, default: horaemeta-<hostname>, env: NODE_NAME, doc: Name of the member in etcd.}
  addr: {type: text, filled: true, default: 127.0.0.1, env: ADDR, doc: Address of this host.}
  data-dir:
    {type: text, filled: true, default: /tmp/horaemeta, env: DATA_DIR, change: never,
     doc: Data directory. A reboot empties the default.}
  storage-root-path: {type: root_path, default: /horaedb, env: STORAGE_ROOT_PATH, change: never, doc: Same value as HoraeDB's root_path.}
  initial-cluster:
    {type: text, filled: true, default: "<node-name>=http://0.0.0.0:2380", env: INITIAL_CLUSTER, change: creation,
     doc: "All members as name=peer URL, separated by commas."}
  initial-cluster-state:
    {type: choice, choices: [new, existing], default: new, env: INITIAL_CLUSTER_STATE, change: creation,
     doc: Create a cluster or join one.}
  initial-cluster-token:
    {type: text, default: horaemeta-cluster, env: INITIAL_CLUSTER_TOKEN, change: creation,
     doc: Distinguishes clusters while they are created.}
  tick-interval-ms: {type: int, unit: ms, min: 1, default: 500, env: TICK_INTERVAL_MS, doc: Heartbeat interval of etcd.}
  election-timeout-ms: {type: int, unit: ms, min: 1, default: 3000, env: ELECTION_TIMEOUT_MS, doc: Election timeout of etcd.}
  quota-backend-bytes: {type: int, unit: bytes, min: 268435456, default: 8589934592, env: QUOTA_BACKEND_BYTES, doc: Maximum size of etcd's database.}
  auto-compaction-mode: {type: choice, choices: [periodic, revision], default: periodic, doc: Method of etcd's compaction.}
  auto-compaction-retention: {type: text, default: 1h, env: AUTO_COMPACTION_RETENTION, doc: History that the compaction keeps.}
  max-request-bytes: {type: int, unit: bytes, min: 1, default: 2097152, env: MAX_REQUEST_BYTES, doc: Maximum size of a request to etcd.}
  max-scan-limit: {type: int, min: 1, default: 100, env: MAX_SCAN_LIMIT, doc: Maximum number of keys in a batch of a scan.}
  min-scan-limit: {type: int, min: 1, default: 20, env: MIN_SCAN_LIMIT, doc: Minimum number of keys in a batch of a scan.}
  max-ops-per-txn: {type: int, min: 1, default: 32, env: MAX_OPS_PER_TXN, doc: Maximum number of operations in a transaction.}
  id-allocator-step: {type: int, min: 1, default: 20, env: ID_ALLOCATOR_STEP, doc: Number of IDs that are allocated at once.}
  default-cluster-name:
    {type: text, filled: true, default: defaultCluster, env: DEFAULT_CLUSTER_NAME, change: creation,
     doc: Name of the cluster that the first leader creates.}
  default-cluster-node-count:
    {type: int, min: 1, default: 2, env: DEFAULT_CLUSTER_NODE_COUNT, change: creation,
     doc: "Number of data nodes that must register before HoraeMeta assigns shards. With static topology, the exact number of data nodes."}
  default-cluster-shard-total: {type: int, min: 1, default: 8, env: DEFAULT_CLUSTER_SHARD_TOTAL, change: creation, doc: Number of shards.}
  enable-schedule: {type: bool, default: true, env: ENABLE_SCHEDULE, doc: Run the scheduler.}
  topology-type:
    {type: choice, choices: [static, dynamic], default: static, env: TOPOLOGY_TYPE, change: creation,
     doc: "Keep shards on their data nodes, or move them. HoraeMeta exits with code 0 for any other value."}
  procedure-executing-batch-size:
    {type: u32, min: 1, default: 4294967295, env: PROCEDURE_EXECUTING_BATCH_SIZE, change: creation,
     doc: Number of shards that are processed in a batch.}
  client-urls: {type: urls, default: "http://0.0.0.0:2379", env: CLIENT_URLS, doc: "Listen address of etcd and gRPC, without TLS."}
  advertise-client-urls:
    {type: urls, default: "http://0.0.0.0:2379", env: ADVERTISE_CLIENT_URLS,
     doc: "Address of client-urls for other hosts. With 0.0.0.0 or IPv6, requests can't be forwarded to the leader."}
  peer-urls: {type: urls, default: "http://0.0.0.0:2380", env: PEER_URLS, doc: Listen address for the other members' etcd.}
  advertise-peer-urls: {type: urls, default: "http://0.0.0.0:2380", env: ADVERTISE_PEER_URLS, change: never, doc: Address of peer-urls for the other members.}
  http-port: {type: port, default: 8080, env: HTTP_PORT, doc: "HTTP API, without authentication. All members need the same port."}
  grpc-port: {type: port, default: 2379, env: GRPC_PORT, doc: "gRPC port without the embedded etcd. With it, gRPC uses the client URL."}
