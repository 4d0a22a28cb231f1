"""The final test: readiness, the write-read test and the assignment record, in this order. Each step requires the previous step to pass."""

from __future__ import annotations

import time
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import write_read_test
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.module_utils.verification.verify import Conditions, Failed

from tests.unit.helpers.cluster_world import refused

KEY = assignment.key("defaultCluster")
TABLE = write_read_test.TABLES[0]
NO_ROUTE = refused('Internal err: Execution error: Table is not found, "table:t".')
TABLE_RECOVERING = refused(
    "Internal err:Rpc error, code:500, message:Failed to find table, table_name:t3, err:Table is not ready, "
    "err:Invalid table status, status:Recovering."
)
RECOVERING = refused("Table is not ready, err:Invalid table status, status:Recovering")


def wait_until_ready(world, timeout=30, stable=3, **options):
    return verify.wait_until_ready(Conditions(world.topology, request_timeout=5, **options), timeout, stable, 0.05)


def run_write_read_test(world, timeout=30):
    return verify.write_and_read(world.topology, timeout, 0.05)


def test_a_healthy_cluster_passes_after_three_polls(world):
    ready = wait_until_ready(world)
    assert ready.observation.leader == "meta1"
    assert ready.notes == ()
    assert [call.host for call in world.calls if call.path == "/debug/shards"].count("db1") == 3


def test_a_failed_poll_resets_the_count_of_healthy_polls(world):
    polls = []

    def flap(call):
        if (call.host, call.path) == ("db1", "/debug/shards"):
            polls.append(call)
            world.nodes["db1"].shards[0] = "Opening" if len(polls) == 3 else "Ready"

    world.before_answer = flap
    wait_until_ready(world)
    assert len(polls) == 6


def test_a_timeout_reports_every_problem(world):
    world.nodes["db1"].shards[3] = "Opening"
    world.members["meta2"].learner = True
    with pytest.raises(
        Failed, match=r"cluster defaultCluster isn't ready after waiting \d s:\n  member meta2 .*\n  shard 3 is Opening"
    ) as failure:
        wait_until_ready(world, timeout=0.1)
    assert len(failure.value.problems) == 2


@pytest.mark.parametrize(
    ("scope", "inject_fault", "heading"),
    [
        (verify.MEMBERS, lambda w: w.members["meta3"].stop(), "the members aren't ready"),
        (verify.NODES, lambda w: w.nodes["db3"].stop(), "the data nodes aren't ready"),
    ],
)
def test_a_scope_checks_only_its_own_hosts(world, scope, inject_fault, heading):
    world.broken["/api/v1/getNodeShards"] = (500, {})
    conditions = Conditions(world.topology, scope, request_timeout=5)
    verify.wait_until_ready(conditions, 30, 3, 0.05)
    hosts = {call.host for call in world.calls}
    assert hosts == ({"meta1", "meta2", "meta3"} if scope == verify.MEMBERS else {"db1", "db2", "db3"})
    inject_fault(world)
    with pytest.raises(Failed, match=heading):
        verify.wait_until_ready(conditions, 0.1, 3, 0.05)


def test_a_forgotten_shard_fails_before_the_timeout(world, monkeypatch):
    monkeypatch.setattr(verify, "HOPELESS_AFTER", 0.2)
    record = Assignment("defaultCluster", "static", dict(world.view), ())
    world.kv[KEY] = (record.to_json(), 3)
    world.view = world.view[1:]
    with pytest.raises(Failed, match=r"after waiting \d s:\n  shard 0 is forgotten"):
        wait_until_ready(world, timeout=30)


def lose_shard_4(world):
    del world.nodes["db2"].shards[4]


@pytest.mark.parametrize(
    ("inject_fault", "later", "passes"),
    [
        (lose_shard_4, ("db1", "db2"), True),
        (lose_shard_4, ("db1", "db3"), False),
        (lambda world: world.nodes["db2"].shards.update({4: "Opening"}), ("db2",), False),
        (lambda world: (lose_shard_4(world), world.nodes["db2"].shards.update({7: "Opening"})), ("db2",), False),
        (lambda world: world.nodes["db2"].stop(), ("db2",), False),
    ],
)
def test_lost_shards_of_a_node_that_restarts_later_do_not_block(world, monkeypatch, inject_fault, later, passes):
    """Data nodes that have lost shards permanently must not block each other's restart. A node that is opening shards or is down must still block it."""
    monkeypatch.setattr(verify, "OPENS", 0.5)
    topology = replace(world.topology, nodes=tuple(replace(node, lock_ttl=0) for node in world.topology.nodes))
    inject_fault(world)
    conditions = Conditions(topology, request_timeout=5, without="db1", later=later)
    if passes:
        assert 0.5 < verify.wait_until_ready(conditions, 5.0, 3, 0.05).elapsed < 5
    else:
        with pytest.raises(Failed, match="db2"):
            verify.wait_until_ready(conditions, 1.5, 3, 0.05)


def test_a_dry_run_treats_unreachable_hosts_as_not_yet_deployed(world):
    world.nodes["db3"].stop()
    assert ["db3" in note for note in wait_until_ready(world, dry=True).notes] == [True, True]
    world.nodes["db1"].shards[3] = "Opening"
    with pytest.raises(Failed, match="shard 3 is Opening"):
        wait_until_ready(world, timeout=0.1, dry=True)


def test_a_dry_run_on_fresh_hosts_passes(world):
    world.stop()
    assert len(wait_until_ready(world, dry=True).notes) == 6
    with pytest.raises(Failed):
        wait_until_ready(world, timeout=0.1)


def sql_verbs(world):
    return [call.verb for call in world.calls if call.path == "/sql"]


def test_the_write_read_test_flushes_and_reads_on_every_node(world):
    run_write_read_test(world)
    requests = [(call.host, call.verb) for call in world.calls]
    assert requests[:3] == [("db1", "INSERT"), ("db1", "CREATE"), ("db1", "INSERT")]
    assert sorted(requests[3:6]) == [(host, "/debug/flush_memtable") for host in ("db1", "db2", "db3")]
    assert sorted(requests[6:]) == [(host, "SELECT") for host in ("db1", "db2", "db3")]


def test_a_table_that_exists_is_neither_created_nor_dropped(world):
    """Real HoraeDB refuses CREATE for an existing table, and each CREATE increments the version of a shard."""
    run_write_read_test(world)
    world.calls.clear()
    assert run_write_read_test(world).notes == ()
    assert sql_verbs(world) == ["INSERT", "SELECT", "SELECT", "SELECT"]


def test_a_create_that_succeeded_without_a_response_is_not_repeated(world, monkeypatch):
    monkeypatch.setattr(write_read_test, "SQL_TIMEOUT", 0.2)

    def create_without_response(call):
        if call.verb == "CREATE":
            world.tables[TABLE] = None
            time.sleep(0.3)

    world.before_answer = create_without_response
    assert run_write_read_test(world, timeout=5).notes == ()
    assert sql_verbs(world).count("CREATE") == 1


def test_a_table_known_only_to_horaemeta_is_deleted_and_recreated(world, monkeypatch):
    """Otherwise the missing table would prevent the whole shard from opening at the next restart of its node."""
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.2)
    world.listed_only.add(TABLE)
    world.members["meta1"].api.stop()
    monkeypatch.setattr(verify.Conditions, "check", lambda _conditions, _cure: (None, []))
    notes = run_write_read_test(world, timeout=5).notes
    assert "horaedb_cluster_smoke of the write-read test was incomplete" in notes[0]
    assert "ansible-playbook horaedb.cluster.restart" in notes[0], "the shard's version differs until then"
    assert len(notes) == 1
    assert list(world.tables) == [TABLE]
    assert world.listed_only == set()


def test_a_failure_to_delete_table_metadata_is_reported(world, monkeypatch):
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.1)
    world.listed_only.add(TABLE)
    world.broken["/api/v1/table"] = (500, {"status": "error", "error": "(#500)table error", "msg": "(#404)shard not found\nserver.go:3311"})
    notes = run_write_read_test(world, timeout=5).notes
    assert [note.endswith("/api/v1/table answered HTTP 500: (#500)table error: (#404)shard not found") for note in notes] == [True]
    assert list(world.tables) == [write_read_test.TABLES[1]]


MISMATCH = "Internal err:Rpc error, code:500, message:" + "plan " * 100 + "Shard version mismatch, shard_info:ShardInfo { id: 3 }, expect_version:7"


def test_the_second_table_is_used_if_the_first_cannot_be_created(world, monkeypatch):
    """A node has the table, but HoraeMeta hasn't mapped it. Every CREATE on that shard is refused until the node is restarted."""
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.2)
    world.refused_creates[TABLE] = MISMATCH
    notes = run_write_read_test(world, timeout=5).notes
    assert list(world.tables) == [write_read_test.TABLES[1]]
    assert len(notes) == 1
    assert "horaedb_cluster_smoke_2" in notes[0]
    assert "Shard version mismatch, shard_info:ShardInfo { id: 3 }, expect_version:7. If CREATE TABLE" in notes[0]
    assert notes[0].endswith("ansible-playbook horaedb.cluster.restart --limit horaedb")
    assert not [call for call in world.calls if call.path == "/api/v1/table"]


@pytest.mark.parametrize("failure_mode", ["listed", "refused"])
def test_no_table_is_replaced_while_a_shard_is_lost(world, monkeypatch, failure_mode):
    """With a replacement table on another shard, the cluster would pass without the lost shard."""
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.1)
    if failure_mode == "listed":
        world.listed_only.add(TABLE)
    else:
        world.refused_creates[TABLE] = MISMATCH
    world.view = world.view[1:]
    with pytest.raises(Failed, match="CREATE through data node db1"):
        run_write_read_test(world, timeout=1)
    assert world.tables == {}
    assert not [call for call in world.calls if call.path == "/api/v1/table"]


def test_a_table_that_another_node_finds_is_not_deleted(world, monkeypatch):
    """A routing failure on the first node must not be mistaken for a missing table."""
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.1)
    world.tables[TABLE] = "of an older run"
    exists = refused("table already exists")

    def find_nothing(call):
        if (call.host, call.path) == ("db1", "/sql"):
            world.nodes["db1"].sql = [exists if call.verb == "CREATE" else NO_ROUTE]

    world.before_answer = find_nothing
    with pytest.raises(Failed, match="CREATE through data node db1"):
        run_write_read_test(world, timeout=1)
    assert world.tables == {TABLE: "of an older run"}
    assert not [call for call in world.calls if call.path == "/api/v1/table"]


def test_a_cluster_that_refuses_every_table_fails_with_the_cause(world, monkeypatch):
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.1)
    world.refused_creates.update(dict.fromkeys(write_read_test.TABLES, MISMATCH))
    with pytest.raises(Failed, match=r"(?s)even after waiting \d s:\n  CREATE .*expect_version:7\n  table horaedb_cluster_smoke .*_smoke_2 of"):
        run_write_read_test(world, timeout=1)


def test_a_table_whose_shard_is_opening_is_never_recreated(world, monkeypatch):
    monkeypatch.setattr(write_read_test, "HALF_MADE_AFTER", 0.0)
    world.nodes["db1"].sql = [RECOVERING, TABLE_RECOVERING] * 50
    with pytest.raises(Failed, match="status:Recovering"):
        run_write_read_test(world, timeout=0.3)
    assert set(sql_verbs(world)) == {"INSERT"}


def test_every_write_read_test_writes_a_new_value_to_the_same_row(world):
    run_write_read_test(world)
    run_write_read_test(world)
    statements = [call.body[1]["query"] for call in world.calls if call.verb == "INSERT"]
    rows = [statement.rsplit(",", 1) for statement in statements[1:]]
    assert rows[0][0] == rows[1][0]
    assert rows[0][1] != rows[1][1]


def test_a_row_overwritten_by_a_concurrent_run_is_written_again(world):
    """The row of another run must not be mistaken for a lost write."""

    def overwrite(call):
        if (call.host, call.verb) == ("db2", "SELECT") and sql_verbs(world).count("INSERT") < 4:
            world.tables[TABLE] = "of another run"

    world.before_answer = overwrite
    run_write_read_test(world)
    assert sql_verbs(world).count("INSERT") == 4


def test_a_row_that_stays_outdated_is_a_lost_write(world):
    world.nodes["db3"].sql = [(200, {"rows": [{"nonce": "of an older run"}]})] * 50
    with pytest.raises(Failed, match=r"SELECT through data node db3 .*of an older run"):
        run_write_read_test(world, timeout=30)
    assert sql_verbs(world).count("INSERT") == write_read_test.ROUNDS + 1


@pytest.mark.parametrize("errors", [[NO_ROUTE], [RECOVERING, NO_ROUTE], [(503, b"")]])
def test_a_transient_routing_error_is_retried(world, errors):
    world.tables[TABLE] = None
    world.nodes["db1"].sql = list(errors)
    assert run_write_read_test(world).notes == ()
    assert world.tables[TABLE]


def test_a_retried_select_does_not_repeat_the_insert(world):
    world.tables[TABLE] = None
    world.nodes["db3"].sql = [NO_ROUTE, NO_ROUTE]
    run_write_read_test(world)
    assert [call.verb for call in world.calls].count("INSERT") == 1


def test_a_persistent_routing_error_is_reported(world):
    world.nodes["db2"].sql = [NO_ROUTE] * 100
    with pytest.raises(
        Failed,
        match=r"even after waiting \d s:\n  SELECT through data node db2 \(.*\) failed: .*/sql answered HTTP 400: .*Table is not found",
    ):
        run_write_read_test(world, timeout=0.2)


def test_a_failed_flush_fails_the_write_read_test(world):
    """If the bucket is missing, all writes are acknowledged and the flush returns HTTP 200."""
    world.nodes["db2"].flush = {"success": [], "failed": ["horaedb_cluster_smoke"]}
    with pytest.raises(Failed, match=r"data node db2 .* couldn't flush horaedb_cluster_smoke"):
        run_write_read_test(world, timeout=30)


@pytest.mark.parametrize(
    ("node", "answers", "message"),
    [
        ("db3", [(200, {"rows": []})], "SELECT through data node db3 .* answered {'rows': \\[\\]}"),
        ("db1", [(200, {"affected_rows": 0})], "INSERT .*db1 .*one row"),
        ("db1", [(401, {"code": 401, "message": "no"})], "horaedb_users"),
        ("db1", [(200, b"<html>")], "isn't JSON"),
    ],
)
def test_a_wrong_sql_response_is_not_retried(world, node, answers, message):
    world.nodes[node].sql = answers
    with pytest.raises(Failed, match=message):
        run_write_read_test(world, timeout=30)


def test_a_node_that_does_not_answer_the_insert_is_named(world, monkeypatch):
    monkeypatch.setattr(write_read_test, "SQL_TIMEOUT", 0.2)
    world.nodes["db1"].http.hang = True
    with pytest.raises(Failed, match=r"INSERT through data node db1 .* got no answer: .*nothing within 0.2 s"):
        run_write_read_test(world, timeout=0.3)


def write_record(world):
    observation = wait_until_ready(world).observation
    new_record = verify.assignment_of(world.topology, observation)
    verify.write_record(world.topology, observation, new_record, 1.0)
    return observation, new_record


def test_the_record_contains_the_observed_shard_map(world):
    _observation, new_record = write_record(world)
    assert Assignment.from_json(world.kv[KEY][0]) == new_record
    assert new_record.shards == dict(world.view)
    assert observe(world.topology).cluster.record == new_record


def test_a_record_that_is_out_of_date_is_replaced(make_world):
    world = make_world(topology_type="dynamic")
    write_record(world)
    world.nodes["db2"].shards[0] = world.nodes["db1"].shards.pop(0)
    world.view[0] = (0, world.nodes["db2"].name)
    _observation, new_record = write_record(world)
    assert new_record.shards[0] == world.nodes["db2"].name
    assert Assignment.from_json(world.kv[KEY][0]) == new_record


def test_a_record_that_another_process_changed_is_not_overwritten(world):
    observation, new_record = write_record(world)
    other_entry = world.kv[KEY] = (new_record.to_json().replace("static", "dynamic"), world.kv[KEY][1] + 1)
    with pytest.raises(Failed, match="another process has changed"):
        verify.write_record(world.topology, observation, new_record, 1.0)
    assert world.kv[KEY] == other_entry


def test_an_assignment_survives_json():
    original = Assignment("c", "static", {0: "a:1", 11: "b:2"}, ("a:1", "b:2"))
    assert Assignment.from_json(original.to_json()) == original
    assert Assignment.from_json(original.to_json(indent=1)) == original
