"""Exit codes and the output of a start."""

from __future__ import annotations

from typing import Any

import pytest
from harness.cluster import Binaries
from stories.markers import uses_scenario
from stories.starts import SECRET, data_nodes, members


@pytest.mark.parametrize(
    "case", ["missing file", "malformed", "unknown root table", "bad duration", "bad enum", "no type", "RocksDB with a key"]
)
@uses_scenario(data_nodes)
def test_a_data_node_with_a_bad_configuration_exits_with_101(results: Any, case: str) -> None:
    assert results[case].code == 101, results[case]
    assert "Failed to parse config." in results[case].err or case == "missing file"


@uses_scenario(data_nodes)
def test_a_parse_error_prints_the_whole_file(results: Any) -> None:
    assert SECRET in results["malformed"].err


@pytest.mark.parametrize(
    ("case", "message"),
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
@uses_scenario(data_nodes)
def test_a_fatal_startup_error_exits_with_1(results: Any, case: str, message: str) -> None:
    assert results[case].code == 1, results[case]
    assert message in results[case].out + results[case].err
    assert results[case].seconds < 10


@uses_scenario(data_nodes)
def test_an_unknown_flag_exits_with_2(results: Any) -> None:
    assert results["unknown flag"].code == 2


@uses_scenario(data_nodes)
def test_unknown_keys_in_nested_tables_are_ignored(results: Any) -> None:
    assert results["typo below the root"]


@uses_scenario(data_nodes)
def test_the_whole_configuration_is_printed_twice(results: Any) -> None:
    """The node prints it in Rust's Debug format, once on one line and once on several lines, including secrets."""
    assert results["log of a good start"].count("config:Config {") == 2
    assert "[cluster_deployment.etcd_client.tls]" in results["effective config"]


@uses_scenario(data_nodes)
def test_sigterm_stops_a_node_immediately(results: Any) -> None:
    code, seconds = results["SIGTERM"]
    assert code in (0, 1) and seconds < 2


@pytest.mark.parametrize("case", ["missing file", "malformed"])
@uses_scenario(members)
def test_a_member_with_a_missing_or_malformed_configuration_exits_with_2(results: Any, case: str) -> None:
    assert results[case].code == 2, results[case]


@uses_scenario(members)
def test_an_unknown_topology_type_exits_with_0(results: Any) -> None:
    assert results["topology type"].code == 0
    assert "statik" in results["topology type"].out + results["topology type"].err


@uses_scenario(members)
def test_the_environment_overrides_the_file_and_unknown_keys_are_ignored(results: Any) -> None:
    assert results["name"] == "m1"


@uses_scenario(members)
def test_a_member_logs_its_whole_configuration(results: Any) -> None:
    assert "default-cluster-shard-total" in results["log"]


@pytest.mark.unrecorded("real daemons don't identify themselves as simulators")
@uses_scenario(members)
def test_the_simulator_identifies_itself(results: Any, binaries: Binaries) -> None:
    """Real daemons don't have the page /debug/simulator."""
    if binaries.real:
        assert results["announcement"].status == 404
    else:
        assert results["announcement"].body["simulator"] is True
        assert "simulator" in results["version"].err and "simulator" in results["log"]
