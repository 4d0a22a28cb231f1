"""The WAL checks of a data node, against a fake broker with one fault per test, and against a real broker if a JVM is available."""

from __future__ import annotations

import contextlib
import pathlib
import struct
import time
from collections.abc import Sequence
from functools import partial
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import kafka as storage_kafka
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.kafka import NotKafka
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.wal_checks import WalResult, attempt, place_of
from hypothesis import given
from hypothesis import strategies as st

from tests.support.brokers import Broker, can_run, make_topics, some
from tests.unit.helpers.storage_servers import Web, black_hole, error, refused

TIMEOUT = 10.0


def kafka_wal(*brokers: object, **kafka_options: Any) -> dict[str, Any]:
    return {"type": "Kafka", "kafka": {"client": {"boost_brokers": list(brokers)}, **kafka_options}}


def rules_and_severities(result: WalResult) -> list[tuple[str, str]]:
    return [(finding.rule, finding.severity) for finding in result.findings]


def assert_only_finding(result: WalResult, rule: str, *fragments: str, severity: str = "error") -> None:
    assert rules_and_severities(result) == [(rule, severity)], result.findings
    sentence = result.findings[0].sentence()
    assert not [fragment for fragment in fragments if fragment not in sentence], sentence


def test_a_working_broker_passes_and_only_horaedb_topics_are_listed(broker: Broker) -> None:
    broker.topics = ["wal_data_0", "manifest_meta_12", "wal_data_x", "my_wal_data_0", "orders"]
    result = attempt(kafka_wal(broker.name), TIMEOUT)
    assert (rules_and_severities(result), result.topics) == ([], ["manifest_meta_12", "wal_data_0"])
    assert place_of(kafka_wal(broker.name)) == "Kafka %s" % broker.name


def test_the_checks_work_against_the_broker_of_the_scenarios(tmp_path: pathlib.Path) -> None:
    """With a JVM this is a real Kafka, which detects a fake broker whose protocol differs."""
    with some(tmp_path, "127.0.0.1") as name:
        result = attempt(kafka_wal(name), 10)
        # tests/support/brokers.py creates the real broker with this cluster ID. The fake broker has none.
        assert (rules_and_severities(result), result.topics, result.kafka) == ([], [], "AAAAAAAAAAAAAAAAAAAAAA" if can_run() else None)
        make_topics(name, ["wal_data_0"])
        result = attempt(kafka_wal(name, topic_management={"create_replication_factor": 2}), 10)
        assert_only_finding(result, "wal.replication", "is 2, and there are 1 brokers")
        assert result.topics == ["wal_data_0"]


@pytest.mark.parametrize(
    ("brokers", "fragments"),
    [
        ([], ["names no broker"]),
        (["kafka.example.com"], ["'kafka.example.com', which is no host:port"]),
        (["kafka.example.com:port"], ["no host:port"]),
        ([9092], ["'9092'"]),
        (["PLAINTEXT://kafka.example.com:9092"], ["no host:port"]),
    ],
)
def test_an_empty_or_malformed_broker_list_is_refused(brokers: Sequence[object], fragments: Sequence[str]) -> None:
    assert_only_finding(attempt(kafka_wal(*brokers), TIMEOUT), "wal.brokers", "horaedb_wal.kafka.client.boost_brokers", *fragments)


@pytest.mark.parametrize("broker", ["user:canary@kafka1:9092", "SASL://user:can/ary@canary@kafka1:9092"])
def test_a_login_is_refused_and_not_shown(broker: str) -> None:
    """A broker's password must not appear in the output of a run."""
    result = attempt(kafka_wal(broker), TIMEOUT)
    assert_only_finding(result, "wal.brokers", "kafka1:9092', which has a login")
    assert "ary" not in result.findings[0].sentence() + place_of(kafka_wal(broker)) and "kafka1:9092" in place_of(kafka_wal(broker))


@pytest.mark.parametrize("wal", [{"type": "Kafka"}, {"type": "Kafka", "kafka": []}, {"type": "Kafka", "kafka": {"client": {"boost_brokers": "a:1"}}}])
def test_kafka_settings_without_a_broker_list_are_refused(wal: dict[str, Any]) -> None:
    assert_only_finding(attempt(wal, TIMEOUT), "wal.brokers", "names no broker")


def test_a_dead_broker_is_only_a_warning_if_another_answers(broker: Broker) -> None:
    """HoraeDB tries each broker in its list, so one working broker is enough."""
    with refused() as port:
        fragments = ("127.0.0.1:%d" % port, "connection refused", "nc -vz 127.0.0.1 %d" % port, "horaedb_wal.kafka.client.boost_brokers")
        assert_only_finding(attempt(kafka_wal("127.0.0.1:%d" % port), TIMEOUT), "wal.connect", "exits within 2 s", *fragments)
        assert_only_finding(attempt(kafka_wal("127.0.0.1:%d" % port, broker.name), TIMEOUT), "wal.connect", *fragments, severity="warning")


def test_an_unresolvable_broker_is_reported() -> None:
    assert_only_finding(attempt(kafka_wal("no-such-name.invalid:9092"), TIMEOUT), "wal.name", "no-such-name.invalid:9092", "getent hosts no-such-name.invalid")


def test_brokers_that_never_answer_time_out() -> None:
    with black_hole() as first, black_hole() as second:
        began = time.monotonic()
        result = attempt(kafka_wal("127.0.0.1:%d" % first, "127.0.0.1:%d" % second), 0.5)
        assert time.monotonic() - began < 5
    assert rules_and_severities(result) == [("wal.kafka", "error")] * 2
    assert "within 0.5 s" in result.findings[0].what


@pytest.mark.parametrize(
    ("raw", "message"),
    [
        (b"HTTP/1.1 400 Bad Request\r\n\r\n", "isn't in Kafka's protocol"),
        (struct.pack(">i", 3) + b"abc", "isn't in Kafka's protocol"),
        (struct.pack(">ii", 4, 99), "another request"),
        (struct.pack(">ii", 4, 1), "cut off"),
        (struct.pack(">iih", 10, 1, 35) + bytes(4), "error 35"),
        (struct.pack(">iihi", 10, 1, 0, 2**31 - 1), "cut off"),
        (struct.pack(">iihi", 10, 1, 0, 0), "doesn't support version 1"),
        (b"\0\0", "closed the connection"),
        (b"", "closed the connection"),
    ],
)
def test_an_invalid_broker_response_is_reported(broker: Broker, raw: bytes, message: str) -> None:
    broker.raw = raw
    assert_only_finding(attempt(kafka_wal(broker.name), TIMEOUT), "wal.kafka", broker.name, message, "PLAINTEXT")


def test_a_broker_that_is_too_new_is_refused(broker: Broker) -> None:
    broker.versions[3] = (4, 13)
    assert_only_finding(attempt(kafka_wal(broker.name), TIMEOUT), "wal.kafka", "doesn't support version 1 of the metadata request")


def test_every_advertised_broker_address_is_tested(broker: Broker) -> None:
    """Testing the configured brokers isn't enough, because clients then connect to the advertised addresses."""
    broker.brokers = [("no-such-broker.invalid", 9092)]
    fragments = ("no-such-broker.invalid:9092", "data nodes", "advertised.listeners")
    assert_only_finding(attempt(kafka_wal(broker.name), TIMEOUT), "wal.advertised", *fragments)
    with refused() as port:
        broker.brokers = [broker.address, ("127.0.0.1", port)]
        assert_only_finding(attempt(kafka_wal(broker.name), TIMEOUT), "wal.advertised", "127.0.0.1:%d" % port, "connection refused")


@pytest.mark.parametrize("factor", [1, True, "many", None])
def test_a_satisfiable_or_non_numeric_replication_factor_is_not_reported(broker: Broker, factor: object) -> None:
    assert rules_and_severities(attempt(kafka_wal(broker.name, topic_management={"create_replication_factor": factor}), TIMEOUT)) == []


def test_the_cluster_id_is_read_from_metadata_version_2() -> None:
    """Version 1, which HoraeDB uses, doesn't contain the cluster ID."""
    zero = struct.pack(">i", 0)
    answer = zero + struct.pack(">h", 6) + b"MkU3OE" + struct.pack(">i", 1) + zero
    assert storage_kafka.metadata(answer, 2) == storage_kafka.Metadata((), (), "MkU3OE")


@given(st.binary(max_size=60))
def test_arbitrary_bytes_are_parsed_or_refused(data: bytes) -> None:
    """Bytes from the network must not cause a traceback or an endless loop."""
    for read in (storage_kafka.api_versions, storage_kafka.metadata, partial(storage_kafka.metadata, version=2)):
        with contextlib.suppress(NotKafka):
            read(data)


class TestOceanBase:
    def test_a_reachable_config_server_passes(self) -> None:
        with Web(error(404, "")) as web:
            url = "http://127.0.0.1:%d/services?Action=ObRootServiceInfo&User_ID=canary" % web.port
            wal = {"type": "Obkv", "obkv": {"param_url": url, "password": "canary"}}
            result = attempt(wal, TIMEOUT)
            assert (rules_and_severities(result), result.topics) == ([], None)
            assert place_of(wal) == "Obkv http://%s/services" % web.address

    def test_a_config_server_that_is_down_is_reported(self) -> None:
        with refused() as port:
            result = attempt({"type": "Obkv", "obkv": {"param_url": "http://127.0.0.1:%d/x" % port}}, TIMEOUT)
        assert_only_finding(result, "wal.connect", "connection refused", "horaedb_wal.obkv.param_url")

    def test_an_unresolvable_config_server_is_reported(self) -> None:
        assert_only_finding(attempt({"type": "Obkv", "obkv": {"param_url": "http://no-such-name.invalid/x"}}, TIMEOUT), "wal.name", "no-such-name.invalid:80")

    @pytest.mark.parametrize("url", [None, "", "ocp.example.com", "http://h:port/", "ftp://h"])
    def test_an_invalid_param_url_is_refused(self, url: object) -> None:
        assert_only_finding(attempt({"type": "Obkv", "obkv": {"param_url": url}}, TIMEOUT), "wal.url", "horaedb_wal.obkv.param_url")

    def test_a_login_is_not_shown(self) -> None:
        """A password in the URL of OceanBase's config server must not appear in the output of a run."""
        wal = {"type": "Obkv", "obkv": {"param_url": "ftp://user:canary@ocp.example.com/x"}}
        assert_only_finding(attempt(wal, TIMEOUT), "wal.url", "'ftp://ocp.example.com/x'")
        assert "canary" not in place_of(wal)
