"""Wrong settings, one at a time, each with the rules that find it and the variables to change."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

Variables = dict[str, Any]


def _nested(path: str, value: Any) -> Any:
    for step in reversed(path.split(".")):
        value = {step: value}
    return value


def settings(path: str, value: Any) -> Variables:
    return {"horaedb_settings": _nested(path, value)}


def meta_settings(path: str, value: Any) -> Variables:
    return {"horaemeta_settings": _nested(path, value)}


def environment(**values: Any) -> Variables:
    return {"horaedb_environment": values}


def meta_environment(**values: Any) -> Variables:
    return {"horaemeta_environment": values}


S3 = {"type": "S3", "region": "r", "key_id": "id", "key_secret": "canary", "endpoint": "s3.example.com", "bucket": "b", "prefix": "p"}


def store(drop: Sequence[str] = (), **values: Any) -> Variables:
    return {"horaedb_object_store": {key: value for key, value in {**S3, **values}.items() if key not in drop}}


KAFKA_CLIENT = {"boost_brokers": ["kafka.example.com:9092"]}


def kafka(**values: Any) -> Variables:
    return {"horaedb_wal": {"type": "Kafka", "kafka": {"client": KAFKA_CLIENT}, **values}}


OBKV = {
    "full_user_name": "u",
    "param_url": "http://ob.example.com",
    "password": "canary",
    "client": {"sys_user_name": "s", "sys_password": "canary"},
}


def obkv(**values: Any) -> Variables:
    return {"horaedb_wal": {"type": "Obkv", "obkv": {key: value for key, value in {**OBKV, **values}.items() if value is not None}}}


def storage(**values: Any) -> Variables:
    return settings("analytic.storage", values)


ETCD = "cluster_deployment.etcd_client."
TLS = {"enable": True, "ca_cert_path": "/c", "client_key_path": "/k", "client_cert_path": "/p"}

# Keys and values of horaedb_settings. The finding must name the key.
UNKNOWN_KEYS = [
    ("loger", {"level": "info"}),
    ("server.http_prot", 5440),
    ("server.hotspot.query_capp", 1),
    ("cluster_deployment.etcd_client.tls.ca_cert", "/c"),
    ("analytic.mem_cache_capacity", "1GiB"),
    ("node.ZONE", "a"),
    ("query_engine.zzz", 1),
    ("analytic.xyzzy", 1),
    ("xyzzy", {}),
    ("server.deploy_mode", "Standalone"),
    ("analytic.compaction_config", {"schedule_channel_len": 4}),
    ("analytic.compaction_mode", "SizeTiered"),
    ("analytic.write_group_worker_num", 8),
    ("analytic.write_group_command_channel_cap", 8),
    ("runtime.background_thread_num", 8),
    ("cluster_deployment.route_rules", []),
    ("cluster_delpoyment", {"mode": "WithMeta"}),
    ("cluster_deployment.topology", {}),
]
WRONG_VALUES = [
    ("analytic.table_opts.compaction_strategy", {"SizeTiered": {}}),
    ("server.timeout", 30),
    ("server.forward.connect_timeout", "3S"),
    ("analytic.min_flush_interval", "30s1m"),
    ("analytic.compaction.schedule_interval", "1s1s"),
    ("analytic.manifest.scan_timeout", "5 s"),
    ("analytic.table_opts.ttl", "1w"),
    ("query_engine.expensive_query_threshold", "1.5h"),
    ("server.query_dedup.notify_timeout", ""),
    ("server.remote_client.retry_interval", "5s\n"),
    ("server.http_max_body_size", "64mib"),
    ("analytic.write_sst_max_buffer_size", "10 MiB"),
    ("analytic.compaction.memory_limit", -1),
    ("runtime.read_thread_stack_size", "1.5MiB"),
    ("analytic.max_bytes_per_write_batch", "1048576"),
    ("server.resp_compress_min_length", True),
    ("server.grpc_port", "8831"),
    ("analytic.table_opts.write_buffer_size", 4294967296),
    ("analytic.table_opts.arena_block_size", "2MiB"),
    ("server.hotspot.write_cap", -1),
    ("analytic.replay_batch_size", 1.5),
    ("runtime.write_thread_num", 0),
    ("analytic.preflush_write_buffer_size_ratio", 75),
    ("analytic.preflush_write_buffer_size_ratio", "0.75"),
    ("logger.enable_async", "true"),
    ("server.auto_create_table", "yes"),
    ("analytic.enable_primary_key_sampling", 1),
    ("analytic.recover_mode", "shardbased"),
    ("analytic.table_opts.compression", "Gzip"),
    ("logger.level", "warning"),
    ("tracing.level", "warning"),
    ("analytic.table_opts.storage_format_hint", "Columnar"),
    ("server.default_schema_config.default_engine_type", "analytic"),
    ("logger.level", ""),
    ("node.zone", 7),
    ("limiter.write_block_list", "t1"),
    ("limiter.read_block_list", ["t1", 2]),
    ("analytic.manifest", "x"),
    ("query_engine.read_parallelism", {"x": 1}),
    ("limiter.rules", {"type": "AnyQuery"}),
    ("analytic.table_opts.compaction_strategy", "SizeTired"),
    ("cluster_deployment.mode", "NoMeta"),
    ("cluster_deployment.mode", "withmeta"),
]

# Name, variables, findings.
_ROWS = [
    *((key, settings(key, value), [("settings.unknown", "horaedb_settings." + key)]) for key, value in UNKNOWN_KEYS),
    *(("%s=%r" % (key, value), settings(key, value), [("settings.value", "horaedb_settings." + key)]) for key, value in WRONG_VALUES),
    ("a key with a hyphen", settings("runtime.read-thread-num", 4), [("settings.unknown", "horaedb_settings.runtime['read-thread-num']")]),
    (
        "a key in an array",
        settings("limiter.rules", [{"type": "AnyQuery", "contents": []}]),
        [("settings.unknown", "horaedb_settings.limiter.rules[0].contents")],
    ),
    (
        "kafka.client.boost_broker",
        {"horaedb_wal": {"type": "Kafka", "kafka": {"client": {"boost_broker": "kafka.example.com:9092"}}}},
        [
            ("settings.unknown", "horaedb_wal.kafka.client.boost_broker"),
            ("settings.missing", "horaedb_wal.kafka.client.boost_brokers"),
        ],
    ),
    ("default-http-port", meta_settings("default-http-port", 8080), [("settings.unknown", "horaemeta_settings['default-http-port']")]),
    ("a port out of range", settings("tracing.console", {"port": 70000}), [("settings.value", "horaedb_settings.tracing.console.port")]),
    ("an invalid etcd log level", meta_settings("etcd-log.level", "warning"), [("settings.value", "horaemeta_settings['etcd-log'].level")]),
    ("HoraeMeta's log level in the environment", meta_environment(LEVEL="warning"), [("environment.value", "horaemeta_environment['LEVEL']")]),
    ("HoraeMeta's key in another case", meta_settings("Http-Port", 8080), [("settings.unknown", "horaemeta_settings['Http-Port']")]),
    (
        "a method in capitals",
        settings("server.remote_client.compression", {"compress_min_length": 1, "method": "ZSTD"}),
        [("settings.value", "horaedb_settings.server.remote_client.compression.method")],
    ),
    ("a rule without its type", settings("limiter.rules", [{}]), [("settings.missing", "horaedb_settings.limiter.rules[0].type")]),
    (
        "auth is incomplete",
        settings("server.auth", {"enable": False}),
        [
            ("settings.missing", "horaedb_settings.server.auth.auth_type"),
            ("settings.missing", "horaedb_settings.server.auth.source"),
        ],
    ),
    (
        "route_cache is incomplete",
        settings("server.route_cache", {"enable": True, "ttl": "5s", "tti": "5s"}),
        [("settings.missing", "horaedb_settings.server.route_cache.capacity")],
    ),
    (
        "wal_encode is incomplete",
        settings("analytic.wal_encode", {"format": "Columnar"}),
        [("settings.missing", "horaedb_settings.analytic.wal_encode.num_bytes_compress_threshold")],
    ),
    ("console without its port", settings("tracing.console", {}), [("settings.missing", "horaedb_settings.tracing.console.port")]),
    (
        "compression is incomplete",
        settings("server.remote_client.compression", {"method": "Zstd"}),
        [("settings.missing", "horaedb_settings.server.remote_client.compression.compress_min_length")],
    ),
    (
        "an object store's timeout is incomplete",
        settings("analytic.storage.object_store.timeout", {"timeout": "10s"}),
        [("settings.missing", "horaedb_object_store.timeout.io_timeout")],
    ),
    (
        "an object store's http is incomplete",
        store(http={"timeout": "60s"}),
        [
            ("settings.missing", "horaedb_object_store.http.pool_max_idle_per_host"),
            ("settings.missing", "horaedb_object_store.http.keep_alive_timeout"),
            ("settings.missing", "horaedb_object_store.http.keep_alive_interval"),
        ],
    ),
    ("S3 without a region", store(["region"]), [("settings.missing", "horaedb_object_store.region")]),
    ("S3 without a secret", store(["key_secret"]), [("settings.missing", "horaedb_object_store.key_secret")]),
    ("S3 without a bucket", store(bucket=""), [("settings.value", "horaedb_object_store.bucket")]),
    (
        "a misspelt secret",
        store(["key_secret"], key_secrte="canary"),
        [
            ("settings.unknown", "horaedb_object_store.key_secrte"),
            ("settings.missing", "horaedb_object_store.key_secret"),
        ],
    ),
    ("a secret that is a number", store(key_secret=12345678), [("settings.value", "horaedb_object_store.key_secret")]),
    ("a region for Aliyun", {"horaedb_object_store": {**S3, "type": "Aliyun"}}, [("settings.unknown", "horaedb_object_store.region")]),
    ("a bucket for Local", {"horaedb_object_store": {"type": "Local", "bucket": "b"}}, [("settings.unknown", "horaedb_object_store.bucket")]),
    ("a lowercase store type", store(type="s3"), [("settings.value", "horaedb_object_store.type")]),
    ("an unknown WAL type", {"horaedb_wal": {"type": "Redis"}}, [("settings.value", "horaedb_wal.type")]),
    ("RocksDB in a build without it", {"horaedb_wal": {"type": "RocksDB"}}, [("settings.value", "horaedb_wal.type")]),
    ("Kafka without brokers", {"horaedb_wal": {"type": "Kafka"}}, [("settings.missing", "horaedb_wal.kafka.client.boost_brokers")]),
    (
        "Kafka with an empty list of brokers",
        {"horaedb_wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": []}}}},
        [("settings.value", "horaedb_wal.kafka.client.boost_brokers")],
    ),
    (
        "Kafka brokers as a string",
        {"horaedb_wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": "kafka.example.com:9092"}}}},
        [("settings.value", "horaedb_wal.kafka.client.boost_brokers")],
    ),
    (
        "Kafka's proxy",
        {"horaedb_wal": {"type": "Kafka", "kafka": {"client": {**KAFKA_CLIENT, "socks5_proxy": "p:1"}}}},
        [("settings.unused", "horaedb_wal.kafka.client.socks5_proxy")],
    ),
    (
        "Kafka's key in the wrong table",
        {"horaedb_wal": {"type": "Kafka", "kafka": {"client": KAFKA_CLIENT, "create_replication_factor": 3}}},
        [("settings.unknown", "horaedb_wal.kafka.create_replication_factor")],
    ),
    ("Kafka's clean period", kafka(data_namespace={"clean_period": 3600}), [("settings.value", "horaedb_wal.data_namespace.clean_period")]),
    ("OBKV without a user", obkv(full_user_name=None), [("settings.missing", "horaedb_wal.obkv.full_user_name")]),
    ("OBKV without a URL", obkv(param_url=None), [("settings.missing", "horaedb_wal.obkv.param_url")]),
    ("OBKV without a password", obkv(password=None), [("settings.missing", "horaedb_wal.obkv.password")]),
    ("OBKV without its system user", obkv(client={"sys_password": "canary"}), [("settings.missing", "horaedb_wal.obkv.client.sys_user_name")]),
    (
        "OBKV's shards",
        {"horaedb_wal": {**obkv()["horaedb_wal"], "data_namespace": {"shard_num": "512"}}},
        [("settings.value", "horaedb_wal.data_namespace.shard_num")],
    ),
    (
        "a data namespace key in the meta namespace",
        {"horaedb_wal": {**obkv()["horaedb_wal"], "meta_namespace": {"ttl": "1d"}}},
        [("settings.unknown", "horaedb_wal.meta_namespace.ttl")],
    ),
    (
        "TLS without its files",
        settings(ETCD + "tls", {"enable": True}),
        [
            ("settings.missing", "horaedb_settings.cluster_deployment.etcd_client.tls.ca_cert_path"),
            ("settings.missing", "horaedb_settings.cluster_deployment.etcd_client.tls.client_key_path"),
            ("settings.missing", "horaedb_settings.cluster_deployment.etcd_client.tls.client_cert_path"),
        ],
    ),
    (
        "TLS without its key",
        settings(ETCD + "tls", {**TLS, "client_key_path": ""}),
        [("settings.missing", "horaedb_settings.cluster_deployment.etcd_client.tls.client_key_path")],
    ),
    (
        "TLS and http",
        settings("cluster_deployment.etcd_client", {"tls": TLS, "server_addrs": ["http://etcd.example.com:2379"]}),
        [("settings.together", "horaedb_settings.cluster_deployment.etcd_client.server_addrs")],
    ),
    (
        "TLS and http in the environment",
        {**settings(ETCD + "tls", TLS), **environment(ETCD_ADDRS="http://etcd.example.com:2379")},
        [("settings.together", "horaedb_environment['ETCD_ADDRS']")],
    ),
    (
        "a cache size that isn't a multiple of the default page size",
        storage(disk_cache_capacity="100MiB"),
        [("settings.unwise", "horaedb_settings.analytic.storage.disk_cache_capacity")],
    ),
    (
        "a cache size that isn't a multiple of a custom page size",
        storage(disk_cache_capacity="1GiB", disk_cache_page_size="3MiB"),
        [("settings.unwise", "horaedb_settings.analytic.storage.disk_cache_capacity")],
    ),
    (
        "a lock check interval that is too long",
        settings(ETCD + "shard_lock_lease_check_interval", "30s"),
        [("settings.together", "horaedb_settings.cluster_deployment.etcd_client.shard_lock_lease_check_interval")],
    ),
    ("an unused key", settings("server.grpc_server_cq_count", 40), [("settings.unused", "horaedb_settings.server.grpc_server_cq_count")]),
    (
        "an unused table",
        settings("analytic.remote_engine_client", {"max_retry": 7}),
        [("settings.unused", "horaedb_settings.analytic.remote_engine_client")],
    ),
    ("HoraeMeta's key with an underscore", meta_settings("lease_sec", 10), [("settings.unknown", "horaemeta_settings.lease_sec")]),
    ("HoraeMeta's lease with a unit", meta_settings("lease-sec", "10s"), [("settings.value", "horaemeta_settings['lease-sec']")]),
    ("HoraeMeta's key in a table", meta_settings("flow-limiter.limits", 1), [("settings.unknown", "horaemeta_settings['flow-limiter'].limits")]),
    ("HoraeMeta's flow limiter", meta_settings("flow-limiter.limit", -1), [("settings.value", "horaemeta_settings['flow-limiter'].limit")]),
    ("HoraeMeta's flow limiter as a boolean", meta_settings("flow-limiter", True), [("settings.value", "horaemeta_settings['flow-limiter']")]),
    ("HoraeMeta's log level", meta_settings("log.level", 3), [("settings.value", "horaemeta_settings.log.level")]),
    ("HoraeMeta's state", meta_settings("initial-cluster-state", "New"), [("settings.value", "horaemeta_settings['initial-cluster-state']")]),
    (
        "HoraeMeta's batch size",
        meta_settings("procedure-executing-batch-size", 0),
        [("settings.value", "horaemeta_settings['procedure-executing-batch-size']")],
    ),
    (
        "HoraeMeta's batch size beyond u32",
        meta_settings("procedure-executing-batch-size", 4294967296),
        [("settings.value", "horaemeta_settings['procedure-executing-batch-size']")],
    ),
    ("HoraeMeta's URL with TLS", meta_settings("client-urls", "https://0.0.0.0:2379"), [("settings.value", "horaemeta_settings['client-urls']")]),
    ("HoraeMeta's gRPC port", meta_settings("grpc-port", 0), [("settings.value", "horaemeta_settings['grpc-port']")]),
    ("HoraeMeta's compaction mode", meta_settings("auto-compaction-mode", "weekly"), [("settings.value", "horaemeta_settings['auto-compaction-mode']")]),
    ("HoraeMeta without the embedded etcd", meta_settings("enable-embed-etcd", False), [("settings.value", "horaemeta_settings['enable-embed-etcd']")]),
    ("files of an external etcd", meta_settings("etcd-ca-cert-path", "/c"), [("settings.unwise", "horaemeta_settings['etcd-ca-cert-path']")]),
    (
        "a HoraeDB key in HoraeMeta's settings",
        meta_settings("cluster_deployment", {"mode": "WithMeta"}),
        [("settings.unknown", "horaemeta_settings.cluster_deployment")],
    ),
    ("HoraeMeta's port as a string", meta_settings("http-port", "8080"), [("settings.value", "horaemeta_settings['http-port']")]),
    ("a misspelt variable", environment(HORAEDB_SERVER_ADDRESS="192.0.2.1"), [("environment.unknown", "horaedb_environment['HORAEDB_SERVER_ADDRESS']")]),
    ("a lowercase variable", environment(etcd_addrs="192.0.2.1:2379"), [("environment.unknown", "horaedb_environment['etcd_addrs']")]),
    (
        "an unknown variable with the daemon's prefix",
        environment(HORAEDB_HTTP_PORT=5440),
        [("environment.unknown", "horaedb_environment['HORAEDB_HTTP_PORT']")],
    ),
    (
        "a variable with a superfluous daemon prefix",
        meta_environment(HORAEMETA_HTTP_PORT=8080),
        [("environment.unknown", "horaemeta_environment['HORAEMETA_HTTP_PORT']")],
    ),
    ("a variable of 1.x", environment(CERESDB_SERVER_ADDR="192.0.2.1"), [("environment.unknown", "horaedb_environment['CERESDB_SERVER_ADDR']")]),
    (
        "a variable of the other daemon",
        environment(DEFAULT_CLUSTER_NODE_COUNT=3),
        [("environment.unknown", "horaedb_environment['DEFAULT_CLUSTER_NODE_COUNT']")],
    ),
    (
        "a size that HoraeDB can't read",
        environment(HORAEDB_MAX_INPUT_SSTABLE_SIZE="1200mb"),
        [("environment.value", "horaedb_environment['HORAEDB_MAX_INPUT_SSTABLE_SIZE']")],
    ),
    (
        "a boolean that HoraeDB can't read",
        environment(HORAEDB_COMPACT_PICK_BY_SEQ="yes"),
        [("environment.value", "horaedb_environment['HORAEDB_COMPACT_PICK_BY_SEQ']")],
    ),
    (
        "an unknown variable together with an invalid address",
        environment(HORAEDB_SERVER_ADDR="192.0.2.21:8831", HORAEDB_DEFAULT_CATALOGUE="x"),
        [
            ("identity.address", "node"),
            ("environment.unknown", "horaedb_environment['HORAEDB_DEFAULT_CATALOGUE']"),
        ],
    ),
    ("HoraeMeta's lease with a unit in the environment", meta_environment(LEASE_SEC="10s"), [("environment.value", "horaemeta_environment['LEASE_SEC']")]),
    (
        "HoraeMeta's choice in the environment",
        meta_environment(INITIAL_CLUSTER_STATE="joined"),
        [("environment.value", "horaemeta_environment['INITIAL_CLUSTER_STATE']")],
    ),
    (
        "HoraeMeta's misspelt variable",
        meta_environment(DEFAULT_CLUSTER_NODES_COUNT="3"),
        [("environment.unknown", "horaemeta_environment['DEFAULT_CLUSTER_NODES_COUNT']")],
    ),
    (
        "HoraeMeta's compaction mode in the environment",
        {"horaemeta_environment": {"AUTO-COMPACTION-MODE": "periodic"}},
        [("environment.unknown", "horaemeta_environment['AUTO-COMPACTION-MODE']")],
    ),
    (
        "HoraeMeta's compaction mode in the environment, with underscores",
        meta_environment(AUTO_COMPACTION_MODE="periodic"),
        [("environment.unknown", "horaemeta_environment['AUTO_COMPACTION_MODE']")],
    ),
    (
        "HoraeMeta without the embedded etcd in the environment",
        meta_environment(ENABLE_EMBED_ETCD="0"),
        [("environment.value", "horaemeta_environment['ENABLE_EMBED_ETCD']")],
    ),
    ("an invalid version", {"horaedb_version": "v2.1.0"}, [("settings.version", "horaedb_version")]),
    ("a version newer than all schemas", {"horaedb_version": "2.4.0"}, [("settings.schema", "2.1.0")]),
    ("a version older than all schemas", {"horaemeta_version": "1.3.0"}, [("settings.schema", "2.1.0")]),
    (
        "a table that the version doesn't have yet",
        {"horaedb_version": "2.0.0", **settings("server.auth", {"enable": False, "auth_type": "file", "source": ""})},
        [
            ("settings.schema", "2.1.0"),
            ("settings.unknown", "horaedb_settings.server.auth"),
        ],
    ),
]
CASES = [(name, "meta" if min(variables).startswith("horaemeta") else "db", variables, findings) for name, variables, findings in _ROWS]
