"""Exit codes and the output of a start."""

from __future__ import annotations

from typing import Any

import pytest
from harness.cluster import Binaries
from stories.starts import SECRET, data_nodes, members
from stories.telling import told_by


@pytest.mark.parametrize(
    "case", ["missing file", "malformed", "unknown root table", "bad duration", "bad enum", "no type", "RocksDB with a key"]
)
@told_by(data_nodes)
def test_a_data_node_with_a_bad_configuration_exits_with_101(told: Any, case: str) -> None:
    assert told[case].code == 101, told[case]
    assert "Failed to parse config." in told[case].err or case == "missing file"


@told_by(data_nodes)
def test_a_parse_error_prints_the_whole_file(told: Any) -> None:
    assert SECRET in told["malformed"].err


@pytest.mark.parametrize(
    ("case", "words"),
    [
        ("no wal", "RocksDB WAL not bundled!"),
        ("RocksDB", "RocksDB WAL not bundled!"),
        ("no cluster name", "cluster_name"),
        ("unknown cluster", "Fail to create default schema"),
        ("cluster name by environment", "Fail to create default schema"),
        ("no scheme in meta_addr", ""),
        ("meta away", "refused"),
        ("port in use", "in use"),
        ("bind address by name", "bind_addr"),
        ("data dir not writable", ""),
    ],
)
@told_by(data_nodes)
def test_a_fatal_startup_error_exits_with_1(told: Any, case: str, words: str) -> None:
    assert told[case].code == 1, told[case]
    assert words in told[case].out + told[case].err
    assert told[case].seconds < 10


@told_by(data_nodes)
def test_an_unknown_flag_exits_with_2(told: Any) -> None:
    assert told["unknown flag"].code == 2


@told_by(data_nodes)
def test_unknown_keys_in_nested_tables_are_ignored(told: Any) -> None:
    assert told["typo below the root"]


@told_by(data_nodes)
def test_the_whole_configuration_is_printed_twice(told: Any) -> None:
    """The node prints it in Rust's Debug format, once on one line and once on several lines, including secrets."""
    assert told["log of a good start"].count("config:Config {") == 2
    assert "[cluster_deployment.etcd_client.tls]" in told["effective config"]


@told_by(data_nodes)
def test_sigterm_stops_a_node_immediately(told: Any) -> None:
    code, seconds = told["SIGTERM"]
    assert code in (0, 1) and seconds < 2


@pytest.mark.parametrize("case", ["missing file", "malformed"])
@told_by(members)
def test_a_member_with_a_missing_or_malformed_configuration_exits_with_2(told: Any, case: str) -> None:
    assert told[case].code == 2, told[case]


@told_by(members)
def test_an_unknown_topology_type_exits_with_0(told: Any) -> None:
    assert told["topology type"].code == 0
    assert "statik" in told["topology type"].out + told["topology type"].err


@told_by(members)
def test_the_environment_overrides_the_file_and_unknown_keys_are_ignored(told: Any) -> None:
    assert told["name"] == "m1"


@told_by(members)
def test_a_member_logs_its_whole_configuration(told: Any) -> None:
    assert "default-cluster-shard-total" in told["log"]


@pytest.mark.unrecorded("real ones aren't simulators")
@told_by(members)
def test_the_simulator_identifies_itself(told: Any, binaries: Binaries) -> None:
    """Real daemons don't have the page /debug/simulator."""
    if binaries.real:
        assert told["announcement"].status == 404
    else:
        assert told["announcement"].body["simulator"] is True
        assert "simulator" in told["version"].err and "simulator" in told["log"]
