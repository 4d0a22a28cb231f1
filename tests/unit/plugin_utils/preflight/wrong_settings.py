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


S3 = {"type": "S3", "region": "r", "key_id": "id", "key_secret": "canary", "endpoint": "s3.example.com", "bucket": "b", "prefix": "p"}


def store(drop: Sequence[str] = (), **values: Any) -> Variables:
    return {"horaedb_object_store": {key: value for key, value in {**S3, **values}.items() if key not in drop}}


KAFKA_CLIENT = {"boost_brokers": ["kafka.example.com:9092"]}


def kafka(**values: Any) -> Variables:
    return {"horaedb_wal": {"type": "Kafka", "kafka": {"client": KAFKA_CLIENT}, **values}}


def kafka_client(**values: Any) -> Variables:
    return kafka(kafka={"client": values})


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
    ("tracing.console.port", 70000),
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

# A table in horaedb_settings, its content, and the keys that it lacks.
INCOMPLETE_TABLES = [
    ("server.auth", {"enable": False}, ["auth_type", "source"]),
    ("server.route_cache", {"enable": True, "ttl": "5s", "tti": "5s"}, ["capacity"]),
    ("server.remote_client.compression", {"method": "Zstd"}, ["compress_min_length"]),
    ("analytic.wal_encode", {"format": "Columnar"}, ["num_bytes_compress_threshold"]),
    ("tracing.console", {}, ["port"]),
    (ETCD + "tls", {"enable": True}, ["ca_cert_path", "client_key_path", "client_cert_path"]),
    (ETCD + "tls", {**TLS, "client_key_path": ""}, ["client_key_path"]),
]

# Rule -> the variables, and the variable that the finding must name.
SINGLE_MISTAKES = {
    "settings.unknown": [
        (settings("runtime.read-thread-num", 4), "horaedb_settings.runtime['read-thread-num']"),
        (settings("limiter.rules", [{"type": "AnyQuery", "contents": []}]), "horaedb_settings.limiter.rules[0].contents"),
        # Keys of another type of storage, or of another table.
        (store(type="Aliyun"), "horaedb_object_store.region"),
        ({"horaedb_object_store": {"type": "Local", "bucket": "b"}}, "horaedb_object_store.bucket"),
        (kafka(kafka={"client": KAFKA_CLIENT, "create_replication_factor": 3}), "horaedb_wal.kafka.create_replication_factor"),
        ({"horaedb_wal": {**obkv()["horaedb_wal"], "meta_namespace": {"ttl": "1d"}}}, "horaedb_wal.meta_namespace.ttl"),
        (meta_settings("default-http-port", 8080), "horaemeta_settings['default-http-port']"),
        (meta_settings("Http-Port", 8080), "horaemeta_settings['Http-Port']"),
        (meta_settings("lease_sec", 10), "horaemeta_settings.lease_sec"),
        (meta_settings("flow-limiter.limits", 1), "horaemeta_settings['flow-limiter'].limits"),
        (meta_settings("cluster_deployment", {"mode": "WithMeta"}), "horaemeta_settings.cluster_deployment"),
    ],
    "settings.value": [
        (
            settings("server.remote_client.compression", {"compress_min_length": 1, "method": "ZSTD"}),
            "horaedb_settings.server.remote_client.compression.method",
        ),
        (store(bucket=""), "horaedb_object_store.bucket"),
        (store(key_secret=12345678), "horaedb_object_store.key_secret"),
        (store(type="s3"), "horaedb_object_store.type"),
        ({"horaedb_wal": {"type": "Redis"}}, "horaedb_wal.type"),
        # The default build has no RocksDB.
        ({"horaedb_wal": {"type": "RocksDB"}}, "horaedb_wal.type"),
        (kafka_client(boost_brokers=[]), "horaedb_wal.kafka.client.boost_brokers"),
        (kafka_client(boost_brokers="kafka.example.com:9092"), "horaedb_wal.kafka.client.boost_brokers"),
        (kafka(data_namespace={"clean_period": 3600}), "horaedb_wal.data_namespace.clean_period"),
        ({"horaedb_wal": {**obkv()["horaedb_wal"], "data_namespace": {"shard_num": "512"}}}, "horaedb_wal.data_namespace.shard_num"),
        (meta_settings("etcd-log.level", "warning"), "horaemeta_settings['etcd-log'].level"),
        (meta_settings("flow-limiter.limit", -1), "horaemeta_settings['flow-limiter'].limit"),
        (meta_settings("log.level", 3), "horaemeta_settings.log.level"),
    ],
    "settings.missing": [
        (settings("limiter.rules", [{}]), "horaedb_settings.limiter.rules[0].type"),
        (settings("analytic.storage.object_store.timeout", {"timeout": "10s"}), "horaedb_object_store.timeout.io_timeout"),
        (store(["region"]), "horaedb_object_store.region"),
        (store(["key_secret"]), "horaedb_object_store.key_secret"),
        ({"horaedb_wal": {"type": "Kafka"}}, "horaedb_wal.kafka.client.boost_brokers"),
        (obkv(full_user_name=None), "horaedb_wal.obkv.full_user_name"),
        (obkv(param_url=None), "horaedb_wal.obkv.param_url"),
        (obkv(password=None), "horaedb_wal.obkv.password"),
        (obkv(client={"sys_password": "canary"}), "horaedb_wal.obkv.client.sys_user_name"),
    ],
    "settings.together": [
        # TLS with a plain HTTP address.
        (
            settings("cluster_deployment.etcd_client", {"tls": TLS, "server_addrs": ["http://etcd.example.com:2379"]}),
            "horaedb_settings.cluster_deployment.etcd_client.server_addrs",
        ),
        ({**settings(ETCD + "tls", TLS), **environment(ETCD_ADDRS="http://etcd.example.com:2379")}, "horaedb_environment['ETCD_ADDRS']"),
        # As long as the lock's TTL.
        (settings(ETCD + "shard_lock_lease_check_interval", "30s"), "horaedb_settings.cluster_deployment.etcd_client.shard_lock_lease_check_interval"),
    ],
    "settings.unwise": [
        # The capacity isn't a multiple of the page size.
        (storage(disk_cache_capacity="100MiB"), "horaedb_settings.analytic.storage.disk_cache_capacity"),
        (storage(disk_cache_capacity="1GiB", disk_cache_page_size="3MiB"), "horaedb_settings.analytic.storage.disk_cache_capacity"),
        # Only an external etcd needs this file.
        (meta_settings("etcd-ca-cert-path", "/c"), "horaemeta_settings['etcd-ca-cert-path']"),
    ],
    "settings.unused": [
        (kafka_client(**KAFKA_CLIENT, socks5_proxy="p:1"), "horaedb_wal.kafka.client.socks5_proxy"),
        (settings("server.grpc_server_cq_count", 40), "horaedb_settings.server.grpc_server_cq_count"),
        (settings("analytic.remote_engine_client", {"max_retry": 7}), "horaedb_settings.analytic.remote_engine_client"),
    ],
}

# Keys and values of horaemeta_settings.
WRONG_META_VALUES = [
    ("lease-sec", "10s"),
    ("flow-limiter", True),
    ("initial-cluster-state", "New"),
    ("procedure-executing-batch-size", 0),
    ("procedure-executing-batch-size", 4294967296),
    ("client-urls", "https://0.0.0.0:2379"),
    ("grpc-port", 0),
    ("http-port", "8080"),
    ("auto-compaction-mode", "weekly"),
    ("enable-embed-etcd", False),
]

# Rule -> the daemon's environment, and the name and value of a variable in it.
WRONG_ENVIRONMENT = {
    "environment.unknown": [
        ("horaedb_environment", "HORAEDB_SERVER_ADDRESS", "192.0.2.1"),
        ("horaedb_environment", "etcd_addrs", "192.0.2.1:2379"),
        ("horaedb_environment", "HORAEDB_HTTP_PORT", 5440),
        # A variable of version 1.x.
        ("horaedb_environment", "CERESDB_SERVER_ADDR", "192.0.2.1"),
        # A variable of HoraeMeta.
        ("horaedb_environment", "DEFAULT_CLUSTER_NODE_COUNT", 3),
        # The real variable has no prefix.
        ("horaemeta_environment", "HORAEMETA_HTTP_PORT", 8080),
        ("horaemeta_environment", "DEFAULT_CLUSTER_NODES_COUNT", "3"),
        ("horaemeta_environment", "AUTO-COMPACTION-MODE", "periodic"),
        ("horaemeta_environment", "AUTO_COMPACTION_MODE", "periodic"),
    ],
    "environment.value": [
        ("horaedb_environment", "HORAEDB_MAX_INPUT_SSTABLE_SIZE", "1200mb"),
        ("horaedb_environment", "HORAEDB_COMPACT_PICK_BY_SEQ", "yes"),
        ("horaemeta_environment", "LEVEL", "warning"),
        ("horaemeta_environment", "LEASE_SEC", "10s"),
        ("horaemeta_environment", "INITIAL_CLUSTER_STATE", "joined"),
        ("horaemeta_environment", "ENABLE_EMBED_ETCD", "0"),
    ],
}

# The variables, and the rule and last word of each finding.
_ROWS = [
    *((settings(key, value), [("settings.unknown", "horaedb_settings." + key)]) for key, value in UNKNOWN_KEYS),
    *((settings(key, value), [("settings.value", "horaedb_settings." + key)]) for key, value in WRONG_VALUES),
    *((meta_settings(key, value), [("settings.value", "horaemeta_settings['%s']" % key)]) for key, value in WRONG_META_VALUES),
    *(
        (settings(table, content), [("settings.missing", "horaedb_settings.%s.%s" % (table, key)) for key in missing_keys])
        for table, content, missing_keys in INCOMPLETE_TABLES
    ),
    *((variables, [(rule, variable)]) for rule, rows in SINGLE_MISTAKES.items() for variables, variable in rows),
    *(({table: {name: value}}, [(rule, "%s['%s']" % (table, name))]) for rule, rows in WRONG_ENVIRONMENT.items() for table, name, value in rows),
    (
        kafka_client(boost_broker="kafka.example.com:9092"),
        [("settings.unknown", "horaedb_wal.kafka.client.boost_broker"), ("settings.missing", "horaedb_wal.kafka.client.boost_brokers")],
    ),
    (
        store(http={"timeout": "60s"}),
        [("settings.missing", "horaedb_object_store.http." + key) for key in ("pool_max_idle_per_host", "keep_alive_timeout", "keep_alive_interval")],
    ),
    (
        store(["key_secret"], key_secrte="canary"),
        [("settings.unknown", "horaedb_object_store.key_secrte"), ("settings.missing", "horaedb_object_store.key_secret")],
    ),
    (
        environment(HORAEDB_SERVER_ADDR="192.0.2.21:8831", HORAEDB_DEFAULT_CATALOGUE="x"),
        [("identity.address", "node"), ("environment.unknown", "horaedb_environment['HORAEDB_DEFAULT_CATALOGUE']")],
    ),
    ({"horaedb_version": "v2.1.0"}, [("settings.version", "horaedb_version")]),
    # Newer and older than all schemas.
    ({"horaedb_version": "2.4.0"}, [("settings.schema", "2.1.0")]),
    ({"horaemeta_version": "1.3.0"}, [("settings.schema", "2.1.0")]),
    # The version doesn't have this table yet.
    (
        {"horaedb_version": "2.0.0", **settings("server.auth", {"enable": False, "auth_type": "file", "source": ""})},
        [("settings.schema", "2.1.0"), ("settings.unknown", "horaedb_settings.server.auth")],
    ),
]
CASES = [(" ".join(findings[0]), "meta" if min(variables).startswith("horaemeta") else "db", variables, findings) for variables, findings in _ROWS]
