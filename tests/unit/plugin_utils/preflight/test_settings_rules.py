"""Checks of the daemons' settings, based on the table in wrong_settings.py."""

from __future__ import annotations

import fnmatch
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR, WARNING
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import registry
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import load

from tests.unit.helpers.guarded import judged, of
from tests.unit.plugin_utils.preflight import wrong_settings
from tests.unit.plugin_utils.preflight.wrong_settings import CASES

for_each_case = pytest.mark.parametrize(("group", "variables", "expected"), [case[1:] for case in CASES], ids=[case[0] for case in CASES])


@for_each_case
def test_each_wrong_setting_is_found(group: str, variables: dict[str, Any], expected: list[tuple[str, str]]) -> None:
    """The last word of a finding is the variable to change. No finding contains a secret."""
    findings = of(group, variables)
    assert [(finding.rule, finding.change.rstrip(".").rpartition(" ")[2]) for finding in findings] == expected
    assert "canary" not in str(findings) and "12345678" not in str(findings)


def test_the_cases_cover_every_rule_with_its_severity_and_every_wrong_key() -> None:
    findings = [finding for case in CASES for finding in of(case[1], case[2])]
    severities = {rule.id: rule.severity for rule in registry.SETTINGS}
    assert {finding.rule for finding in findings} >= set(severities)
    assert {finding.rule for finding in findings if finding.severity == WARNING} == {name for name, severity in severities.items() if severity == WARNING}
    assert {finding.severity for finding in findings} == {WARNING, ERROR}
    messages = " ".join(finding.what for finding in findings)
    for schema in (load("horaedb", "2.1.0"), load("horaemeta", "2.1.0")):
        assert [key for key, entry in {**schema.wrong, **schema.wrong_environment}.items() if entry["text"] not in messages] == []


@pytest.mark.parametrize(
    "key",
    [
        "server.deploy_mode",
        "analytic.compaction_config",
        "analytic.write_group_worker_num",
        "runtime.background_thread_num",
        "cluster_deployment.route_rules",
        "analytic.wal.kafka.client.boost_broker",
        "analytic.compaction_mode",
        "cluster_delpoyment",
        "default-http-port",
    ],
)
def test_the_schema_lists_the_known_wrong_keys_from_upstream(key: str) -> None:
    patterns = {pattern: entry for daemon in ("horaedb", "horaemeta") for pattern, entry in load(daemon, "2.1.0").wrong.items()}
    [match] = [entry for pattern, entry in patterns.items() if fnmatch.fnmatchcase(key, pattern)]
    assert "use" not in match or any(match["use"] in load(daemon, "2.1.0").paths for daemon in ("horaedb", "horaemeta"))


def test_hosts_with_the_same_mistake_share_one_finding() -> None:
    findings = judged(nodes={"db1": {"horaedb_settings": {"a": 1}}, "db3": {"horaedb_settings": {"a": 1}}})
    assert [finding.hosts for finding in findings] == [("db1", "db3")]


def test_all_mistakes_of_all_hosts_are_reported_together() -> None:
    findings = judged(
        members={"meta2": {"horaemeta_settings": {"lease_sec": 1}}},
        nodes={
            "db1": {"horaedb_settings": {"node": {"zon": "a"}}, "horaedb_environment": {"ETCD_ADDR": "x"}},
            "db2": {"horaedb_data_dir": "/tmp/x"},
        },
    )
    assert sorted((finding.rule, finding.hosts) for finding in findings) == [
        ("environment.unknown", ("db1",)),
        ("paths.temporary", ("db2",)),
        ("settings.unknown", ("db1",)),
        ("settings.unknown", ("meta2",)),
    ]


@pytest.mark.parametrize(
    ("variables", "rule"),
    [
        ({"horaedb_bind_addr": "localhost"}, "identity.bind"),
        ({"horaedb_settings": {"server": {"bind_addr": "localhost"}}}, "identity.bind"),
        ({"horaedb_server_addr": "192.0.2.21:8831"}, "identity.address"),
        ({"horaedb_environment": {"HORAEDB_SERVER_ADDR": "192.0.2.21:8831"}}, "identity.address"),
        ({"horaedb_settings": {"server": {"http_port": "x"}}}, "value.type"),
        ({"horaedb_http_port": "x"}, "value.type"),
        ({"horaedb_settings": ["x"]}, "value.type"),
        ({"horaedb_object_store": {"type": None}}, "value.type"),
        ({"horaedb_settings": {"cluster_deployment": {"etcd_client": {"shard_lock_lease_ttl_sec": 3}}}}, "lock.ttl"),
        ({"horaedb_settings": {"cluster_deployment": {"meta_client": {"lease": "3S"}}}}, "lease.duration"),
        ({"horaedb_settings": {"cluster_deployment": {"meta_client": {"lease": "15s"}}}}, "lease.long"),
        ({"horaedb_settings": {"cluster_deployment": {"etcd_client": {"root_path": "horaedb"}}}}, "names.root"),
    ],
)
def test_a_value_that_the_model_refuses_triggers_only_one_rule(variables: dict[str, Any], rule: str) -> None:
    assert {finding.rule for finding in of("db", variables)} == {rule}


@pytest.mark.parametrize(
    "variables",
    [
        {"horaedb_settings": {"server": {"timeout": "1h30m", "http_max_body_size": "1G"}}},
        {"horaedb_settings": {"analytic": {"storage": {"disk_cache_capacity": "1GiB"}}}},
        {"horaedb_settings": {"logger": {"level": "Warn"}, "tracing": {"level": "info,horaedb=debug"}}},
        {"horaedb_settings": {"cluster_deployment": {"etcd_client": {"shard_lock_lease_check_interval": None}}}},
        {"horaedb_wal": {"type": "RocksDB", "data_namespace": {"write_buffer_size": "1GiB"}}, "horaedb_wal_rocksdb_built": True},
        {"horaedb_wal": {"type": "RocksDB"}, "horaedb_wal_rocksdb_built": "yes"},
        {"horaedb_environment": {"HORAE_TEST_PASSWORD": "x", "HTTP_PROXY": "x", "RUST_BACKTRACE": 1, "TZ": "UTC", "NO_PROXY": "x"}},
        {"horaedb_environment": dict.fromkeys(["AWS_REGION", "HORAE_SIM_SEED", "LC_ALL", "MALLOC_CONF", "PATH", "RUST_LOG", "SSL_CERT_FILE"], "x")},
        {"horaedb_environment": {"HORAEDB_MAX_INPUT_SSTABLE_SIZE": "1200MB", "HORAEDB_COMPACT_PICK_BY_SEQ": True}},
        {"horaedb_version": 2.1},
        wrong_settings.store(),
        wrong_settings.kafka(),
        {"horaedb_wal": {**wrong_settings.obkv()["horaedb_wal"], "data_namespace": {"ttl": "2d"}}},
        {
            "horaedb_wal": {
                "type": "Obkv",
                "obkv": {**wrong_settings.OBKV, "client": {**wrong_settings.OBKV["client"], "connect_timeout": 1}},
            }
        },
        {"horaedb_settings": {"cluster_deployment": {"etcd_client": {"tls": wrong_settings.TLS}}}},
        {"horaedb_settings": {"limiter": {"rules": [{"type": "QueryWithoutPredicate"}, {"type": "AnyQuery"}]}}},
        {"horaedb_settings": {"server": {"remote_client": {"channel_keep_alive_interval": "10m"}}}},
    ],
)
def test_valid_settings_have_no_findings(variables: dict[str, Any]) -> None:
    assert [finding.sentence() for finding in of("db", variables)] == []


@pytest.mark.parametrize(
    ("variables", "words"),
    [
        (wrong_settings.storage(mem_cache_capacty="1GiB"), ["mem_cache_capacity"]),
        (wrong_settings.storage(disk_cache_capacity="100MiB"), ["100MiB", "134217728"]),
        (wrong_settings.settings("server.timeout", 30), ["30", "duration"]),
        (wrong_settings.settings(wrong_settings.ETCD + "shard_lock_lease_check_interval", "40s"), ["40s", "shard_lock_lease_ttl_sec"]),
        (wrong_settings.environment(HORAEDB_SERVER_ADDRESS="192.0.2.1"), ["HORAEDB_SERVER_ADDR?"]),
        (wrong_settings.environment(HORAEDB_COMPACT_PICK_BY_SEQ="yes"), ["'yes'"]),
        ({"horaedb_version": "newest"}, ["'newest'"]),
    ],
)
def test_a_finding_names_the_wrong_value_or_the_right_key(variables: dict[str, Any], words: list[str]) -> None:
    [finding] = of("db", variables)
    assert [word for word in words if word not in finding.sentence()] == []
