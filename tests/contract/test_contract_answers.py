"""Texts of the real daemons' answers, logs and panics. The simulator once differed in each of them."""

from __future__ import annotations

import re
from typing import Any

import pytest
from stories.answers import locks_run_out, loopback, recovering, refused_starts, single_member, statements
from stories.elections import elections, hung
from stories.markers import uses_scenario
from stories.starts import SECRET

from lab.reports import ONLY_SIMULATORS

TABLE_EXISTS_ERROR = (
    "Internal error, msg:Failed to execute interpreter, err:Failed to execute create table, err:Failed to create table by table manipulator, "
    'err:Failed to create table, msg:failed to create table by meta client, req:CreateTableRequest { schema_name: "public", name: "kept", '
    'engine: "Analytic", create_if_not_exist: true, options: {"enable_ttl": "false"}, partition_table_info: None }, '
    "err:Bad response, resp code:500, msg:table shard already exists: (#500)table already exists, cause:<nil>."
)


@uses_scenario(statements)
def test_creating_an_existing_table_fails_on_the_node_that_serves_it(results: Any) -> None:
    assert results["exists, by its own node"] == "Internal err:Rpc error, code:500, message:Failed to execute plan, err:" + TABLE_EXISTS_ERROR


@uses_scenario(statements)
def test_creating_an_existing_table_fails_through_another_node(results: Any) -> None:
    prefix = (
        "Internal err:Rpc error, code:500, err:Query failed, err:Failed to execute plan. Caused by: "
        + TABLE_EXISTS_ERROR
        + " sql:CREATE TABLE IF NOT EXISTS kept "
    )
    assert results["exists, through another"].startswith(prefix)
    assert results["exists, without IF NOT EXISTS"] == 400


@uses_scenario(statements)
def test_rows_older_than_a_week_are_acknowledged_but_not_returned(results: Any) -> None:
    assert results["acknowledged"] == [{"affected_rows": 1}] * 4
    assert results["rows of the last week only"] == [True]


@uses_scenario(statements)
def test_without_a_time_to_live_all_rows_are_kept(results: Any) -> None:
    assert results["all rows"]


@uses_scenario(loopback)
def test_queries_are_not_forwarded_to_a_loopback_address(results: Any) -> None:
    assert results["mine"] == 200
    assert results["others"].endswith('err:Execution error: Table is not found, "table:TABLE".')


@uses_scenario(statements)
def test_a_flush_writes_an_sst_and_its_metadata(results: Any) -> None:
    assert results["objects"] == ["1.sst", "1.sst.metadata"]


@uses_scenario(statements)
def test_a_failed_flush_keeps_failing_until_the_node_restarts(results: Any) -> None:
    assert results["flush without a store"] and results["flushes with the store again"] == [True, True]
    assert results["words of a later flush"]
    assert not results["flush after a restart"]
    assert results["rows after a restart"] == 3


@pytest.mark.unrecorded("the stack trace depends on the build")
@uses_scenario(statements)
def test_a_horaemeta_error_message_includes_a_stack_trace(results: Any) -> None:
    lines = results["error with a trace"]
    assert lines[0] == "get cluster: (#404)cluster not found, cause:cluster name:nope"
    assert "net/http.(*conn).serve" in lines and "runtime.goexit" in lines
    assert any(re.fullmatch(r"\t.*/server/cluster/manager\.go:\d+", line) for line in lines)


@uses_scenario(refused_starts)
def test_rocksdb_is_not_bundled(results: Any) -> None:
    """The panic is written to the log."""
    outcome = results["RocksDB"]
    assert outcome.code == 1 and outcome.err == ""
    assert re.search(
        r"ERRO \[src/components/panic_ext/src/lib\.rs:\d+\] thread 'main' panicked 'RocksDB WAL not bundled!' at \"src/horaedb/src/setup\.rs:\d+\"",
        outcome.out,
    )


@uses_scenario(refused_starts)
def test_a_rocksdb_wal_with_a_data_dir_is_a_parse_error(results: Any) -> None:
    """The error goes to stderr, because the logger hasn't started yet."""
    outcome = results["RocksDB and a directory"]
    assert outcome.code == 101 and outcome.out == ""
    assert re.search(
        r"thread 'main'.* panicked at src/horaedb/bin/horaedb-server\.rs:\d+:\d+:\nFailed to parse config\.: ParseToml \{ path: ",
        outcome.err,
    )
    assert "invalid type: map, expected unit struct RocksDBStorageConfig" in outcome.err


@uses_scenario(refused_starts)
def test_an_unknown_cluster_is_reported_as_a_schema_creation_failure(results: Any) -> None:
    """The message doesn't mention that the cluster wasn't found."""
    outcome = results["unknown cluster"]
    message = (
        'Fail to create default schema: CreateSchemaWithCause { catalog: "horaedb", schema: "public", '
        'source: BadResponse { code: 404, msg: "grpc alloc schema id"'
    )
    assert outcome.code == 1 and message in outcome.out
    assert "cluster not found" not in outcome.out + outcome.err


@uses_scenario(refused_starts)
def test_a_panic_ends_in_a_backtrace(results: Any) -> None:
    lines = results["unknown cluster"].out.rstrip().splitlines()
    assert sum(bool(re.match(r"\s+\d+: ", line)) for line in lines[-60:]) >= 12


@uses_scenario(refused_starts)
def test_secrets_are_printed_in_rust_debug_format(results: Any) -> None:
    out = results["secret"].out
    assert out.count('key_secret: "%s"' % SECRET) == 2
    assert "key_secret = " not in out


@uses_scenario(statements)
def test_the_configuration_is_printed_in_rust_debug_format(results: Any) -> None:
    log = results["log of a node"]
    assert re.search(
        r'^HoraeDB server tries starting with config:Config \{ node: NodeInfo \{ addr: "[\d.]+", zone: "", .*\}$', log, re.MULTILINE
    )
    assert re.search(
        r'INFO \[src/horaedb/src/setup\.rs:\d+\] Server starts up, config:Config \{\n    node: NodeInfo \{\n        addr: "', log
    )
    assert re.search(r"INFO \[src/cluster/src/cluster_impl\.rs:\d+\] Cluster is starting with config:ClusterConfig \{ ", log)
    assert not re.search(r"^\[cluster_deployment", log, re.MULTILINE)


@uses_scenario(statements)
def test_both_the_data_node_and_the_member_log_heartbeats(results: Any) -> None:
    assert (
        len(re.findall(r"INFO \[src/meta_client/src/meta_impl\.rs:\d+\] Meta client finish sending heartbeat", results["log of a node"])) >= 2
    )
    assert (
        len(re.findall(r"^\S+\tinfo\tgrpc/service\.go:\d+\t\[NodeHeartbeat\]\t\{\"clusterName\": ", results["log of a member"], re.MULTILINE))
        >= 2
    )


@uses_scenario(statements)
def test_a_member_logs_its_configuration_on_one_line(results: Any) -> None:
    match = re.search(
        r"^\S+\tinfo\thoraemeta-server/main\.go:\d+\tserver start with config\t(\{.*\})$", results["log of a member"], re.MULTILINE
    )
    assert match and r"\nnode-name = 'm1'\n" in match.group(1) and r"\n[flow-limiter]\n" in match.group(1)


@uses_scenario(locks_run_out)
def test_a_shard_lock_is_first_renewed_after_three_quarters_of_its_ttl(results: Any) -> None:
    assert results["first renewal"] == [True, True]


@uses_scenario(locks_run_out)
def test_a_node_gives_up_an_unrenewable_shard_lock_before_it_expires(results: Any) -> None:
    """A node that can't release a lock panics, but no row is lost."""
    assert results["given up"] == results["given up in time"] == results["tables closed"] == [True, True]
    assert results["written"] and results["rows"] == 3
    panics = [line for log in results["logs"] for line in log.splitlines() if "Close shard failed" in line]
    assert all(
        re.search(
            r"thread '[\w-]+' panicked 'Close shard failed, and we have to panic to ensure the data integrity, shard_id:\d+, err:", panic
        )
        for panic in panics
    )


@uses_scenario(statements)
def test_get_shard_tables_always_includes_shard_0(results: Any) -> None:
    assert results["tables of shards 3 and 5"] == ["0", "3", "5"]
    assert results["tables of no shard"] == [str(shard) for shard in range(8)]


@uses_scenario(recovering)
def test_the_error_for_a_recovering_table_depends_on_the_queried_node(results: Any) -> None:
    status = "Table is not ready, err:Invalid table status, status:Recovering"
    find_error = "Failed to find table, table_name:TABLE"
    assert results[
        "through another"
    ] == "Internal err:Rpc error, code:500, err:Query failed, err:%s. Caused by: %s sql:SELECT * FROM TABLE." % (find_error, status)
    assert results["by its own node"] == "Internal err:Rpc error, code:500, message:%s, err:%s." % (find_error, status)


@pytest.mark.unrecorded("a real member crashes only sometimes")
@uses_scenario(single_member)
def test_a_heartbeat_during_startup_can_crash_a_member(results: Any) -> None:
    """Real members crash sometimes, the simulator always if requested."""
    if results["died"]:
        assert "panic: runtime error: invalid memory address or nil pointer dereference\n[signal SIGSEGV" in results["crash log"]
        assert re.search(r"server/member\.\(\*Member\)\.GetLeaderAddr\(.*\n\t.*member\.go:108", results["crash log"])
    assert results["died"] or results.real


@uses_scenario(single_member)
def test_a_partial_data_directory_causes_a_panic_without_the_database_path(results: Any) -> None:
    assert results["half there, exit code"] == 2 and results["half there, panic"]
    assert not results["half there, names the database"]


@uses_scenario(single_member)
def test_a_starting_member_accepts_connections_before_it_answers(results: Any) -> None:
    """A single member also needs some seconds for its election."""
    assert 0.5 < results["connected before the first answer"] < 20


@uses_scenario(single_member)
def test_a_killed_single_member_lists_no_clusters_until_its_old_lease_expires(results: Any) -> None:
    """A data node that is started in this time panics because of the unknown cluster."""
    assert results["leads with no cluster"] is True
    assert 2 < results["knows its clusters after"] < 25


@uses_scenario(elections)
def test_a_new_leader_delays_requests_until_it_has_loaded_its_clusters(results: Any) -> None:
    """Only an old leader returns an empty list; a new leader does so for a moment at most."""
    assert results["first answers with an empty list"] <= 2 and results["last answer"] == 1


@uses_scenario(refused_starts)
def test_the_version_output_of_both_daemons_has_the_expected_fields(results: Any) -> None:
    meta, db = results["versions"]
    assert meta.out == "" and [line.split(":")[0] for line in meta.err.splitlines()] == [
        "HoraeMeta Server",
        "Git commit",
        "Git branch",
        "Build date",
    ]
    fields = ["HoraeDB Server ", "Version", "Git commit", "Git branch", "Opt level", "Rustc version", "Target", "Build date"]
    assert [line.split(":")[0] for line in db.out.splitlines()] == fields


@uses_scenario(statements)
def test_the_leader_key_identifies_the_member_and_has_a_lease(results: Any) -> None:
    """The value is a protobuf message with name, ID and endpoint."""
    assert results["leader key"] == ["\n\x02m1"] and results["leader key names its endpoint"] and results["leader key has a lease"] == [True]


@uses_scenario(statements)
def test_shard_locks_contain_the_node_name(results: Any) -> None:
    assert results["shard locks"]


@uses_scenario(statements)
def test_listing_the_nodes_of_a_cluster_returns_404(results: Any) -> None:
    assert results["nodes of a cluster"] == 404


@uses_scenario(elections)
def test_a_dead_leader_is_replaced_as_soon_as_its_key_is_deleted(results: Any) -> None:
    assert results["the key names the dead one"]
    assert results["a leader after its key was taken away"] < 5


def skip_unless_simulated(results: Any) -> None:
    if not results["simulated"]:
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")


@uses_scenario(hung)
def test_a_hung_leader_looks_healthy_but_blocks_cluster_requests(results: Any) -> None:
    skip_unless_simulated(results)
    assert results["reports itself"] and results["healthy"] == [True] * 3
    assert results["answers"] == [False] * 3 and results["stacks"] == [True] * 3
    assert results["detected as hung"], "a scenario with a hung leader would not be retried"


@uses_scenario(hung)
def test_a_hung_leader_is_not_replaced_when_its_lease_expires(results: Any) -> None:
    skip_unless_simulated(results)
    assert results["key gone after"] < 15 and results["still no member answers"]


@uses_scenario(hung)
def test_a_hung_leader_hands_over_leadership_but_still_reports_itself_as_leader(results: Any) -> None:
    skip_unless_simulated(results)
    assert results["moved away"] == {"status": "success", "data": "ok"} and results["others answer after"] < 5
    assert results["still reports itself"]


@uses_scenario(hung)
def test_a_hung_member_survives_sigterm_and_needs_sigkill(results: Any) -> None:
    skip_unless_simulated(results)
    assert results["alive after SIGTERM"] and results["healthy after a restart"]


@uses_scenario(hung)
def test_a_leader_that_hangs_while_stepping_down_leaves_no_leader(results: Any) -> None:
    skip_unless_simulated(results)
    assert results["no leader"]
    assert results["led again after"] < 5 and results["old leader still reports itself"]
