"""The modules as Ansible runs them: options in, one JSON document out."""

from __future__ import annotations

import base64
import dataclasses
import functools
import json
import re

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd as api_etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health import read as observing
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.modules import cluster_info, cluster_ready, meta_leader, node_downtime, operation

from tests.unit.helpers.etcd_server import etcd

KEY = assignment.key("defaultCluster")


@pytest.fixture
def run(capsys):
    def execute(module, topology, check=False, **options):
        options.setdefault("request_timeout", 5)
        arguments = {"topology": topology if isinstance(topology, dict) else topology.to_dict(), "_ansible_check_mode": check, **options}
        with patch_module_args(arguments), pytest.raises(SystemExit) as ended:
            module.main()
        result = json.loads(capsys.readouterr().out)
        assert bool(result.get("failed")) == bool(ended.value.code)
        return result

    return execute


def ready(run, world, **options):
    return run(cluster_ready, world.topology, **{"timeout": 2, "interval": 0.05, **options})


@pytest.mark.parametrize("module", [cluster_info, cluster_ready, meta_leader])
@pytest.mark.parametrize(
    ("topology", "options", "why"),
    [
        ({"cluster": "c"}, {}, "isn't what horaedb.cluster.topology_check returns"),
        ({"members": [1], "nodes": []}, {}, "isn't what horaedb.cluster.topology_check returns"),
        (None, {"request_timeout": 0}, "request_timeout has to be more than 0"),
    ],
)
def test_invalid_options_get_a_clear_error(run, world, module, topology, options, why):
    if module is meta_leader:
        options = {**options, "state": "moved"}
    result = run(module, topology or world.topology, **options)
    assert result["failed"]
    assert why in result["msg"]


@pytest.mark.parametrize("check", [False, True])
def test_info_reads_and_changes_nothing(run, world, check):
    world.simulator = True
    result = run(cluster_info, world.topology, check)
    assert result["changed"] is False
    assert result["summary"]["healthy"] is True
    assert result["summary"]["leader"] == "meta1"
    assert result["summary"]["nodes"]["db1"]["shards"] == [0, 3, 6]
    assert result["summary"]["endpoint"] == world.topology.node("db1").http.url
    assert result["observation"]["cluster"]["view"]["3"] == [world.nodes["db1"].name]
    assert result["summary"]["simulator"] is True
    assert {call.method for call in world.calls if call.path != "/api/v1/getNodeShards"} == {"GET"}


def test_info_never_fails_because_something_is_down(run, world):
    topology = world.topology
    world.stop()
    result = run(cluster_info, topology)
    assert not result.get("failed")
    assert result["summary"]["healthy"] is False
    assert len(result["summary"]["problems"]) == 6
    assert result["summary"]["endpoint"] is None


def test_info_returns_a_serving_node_as_the_endpoint(run, world):
    world.nodes["db1"].grpc.close()
    result = run(cluster_info, world.topology)
    assert result["summary"]["endpoint"] == world.topology.node("db2").http.url


def test_ready_passes_and_returns_the_shard_assignment(run, world):
    result = ready(run, world)
    assert result["changed"] is False
    assert result["assignment"] == {"db1": [0, 3, 6], "db2": [1, 4, 7], "db3": [2, 5]}
    assert (result["leader"], result["proved"], result["record_written"]) == ("meta1", False, False)
    assert KEY not in world.kv
    assert not any(call.path == "/sql" for call in world.calls)


def test_ready_writes_the_assignment_record_once(run, world):
    first = ready(run, world, record=True, prove=True)
    assert (first["changed"], first["record_written"], first["proved"]) == (True, True, True)
    assert first["diff"]["before"] == ""
    assert json.loads(first["diff"]["after"])["shards"] == {str(shard): name for shard, name in world.view}
    stored = world.kv[KEY]
    second = ready(run, world, record=True, prove=True)
    assert (second["changed"], second["record_written"], second["proved"]) == (False, False, True)
    assert world.kv[KEY] == stored


def test_ready_in_check_mode_writes_nothing(run, world):
    result = ready(run, world, check=True, record=True, prove=True)
    assert (result["changed"], result["record_written"], result["proved"]) == (True, True, False)
    assert "192.0.2.21" in result["diff"]["after"]
    assert KEY not in world.kv
    assert not [call for call in world.calls if call.path in ("/sql", "/debug/flush_memtable")]


def test_ready_in_check_mode_passes_on_fresh_hosts(run, world, monkeypatch):
    # Warnings aren't read from the result: if another test has imported a controller class, Ansible shows them as the controller does.
    warnings = []
    monkeypatch.setattr(cluster_ready.AnsibleModule, "warn", lambda _module, text: warnings.append(text))
    topology = world.topology
    world.stop()
    result = run(cluster_ready, topology, check=True, timeout=1, interval=0.05, record=True, prove=True)
    assert result["changed"] is True
    assert result["assignment"] == {"db1": [], "db2": [], "db3": []}
    assert len(result["problems"]) == len(warnings) == 6
    assert run(cluster_ready, topology, timeout=0.1, interval=0.05)["failed"]


def test_a_former_shard_owner_is_reported_until_it_is_restarted(run, make_world, monkeypatch):
    """The next run must still be able to see that the data node needs a restart."""
    warnings = []
    monkeypatch.setattr(cluster_ready.AnsibleModule, "warn", lambda _module, text: warnings.append(text))
    world = make_world(topology_type="dynamic")
    assert ready(run, world, record=True)["record_written"]
    world.nodes["db2"].shards[0] = world.nodes["db1"].shards.pop(0)
    world.view[0] = (0, world.nodes["db2"].name)
    first, second = ready(run, world, record=True), ready(run, world, record=True, restarted=["db1"])
    assert (first["former_owners"], first["record_written"]) == (["db1"], False)
    assert len(warnings) == 1 and warnings[0].startswith("db1 gave shards to other data nodes")
    assert second["record_written"] and ready(run, world, record=True)["former_owners"] == []


def test_nothing_is_tested_or_recorded_until_the_cluster_is_ready(run, world):
    world.nodes["db1"].shards[3] = "Opening"
    result = ready(run, world, timeout=0.2, record=True, prove=True)
    assert result["failed"]
    assert "shard 3 is Opening" in result["problems"][0]
    assert KEY not in world.kv
    assert not any(call.path == "/sql" for call in world.calls)


def test_nothing_is_recorded_if_the_write_read_test_fails(run, world):
    world.nodes["db3"].flush = {"success": [], "failed": ["t"]}
    result = ready(run, world, record=True, prove=True)
    assert "couldn't flush t" in result["msg"]
    assert KEY not in world.kv


def test_ready_accepts_a_previous_assignment_as_the_expected_shards(run, world):
    previous = ready(run, world)
    assert not ready(run, world, expect={"db2": previous["assignment"]["db2"]}).get("failed")
    assert "instead of 1, 4" in ready(run, world, expect={"db2": [1, 4]}, timeout=0.1)["msg"]


def test_ready_ignores_the_node_that_is_about_to_be_restarted(run, world):
    world.nodes["db2"].shards[4] = "Opening"
    result = ready(run, world, without="db2")
    assert result["assignment"]["db2"] == [1, 4, 7]
    assert ready(run, world, without="db1", timeout=0.1)["failed"]


def test_ready_does_not_wait_for_shards_of_nodes_restarted_later(run, world, monkeypatch):
    monkeypatch.setattr(verify, "OPENS", -30.0)
    del world.nodes["db2"].shards[4]
    assert ready(run, world, without="db1", timeout=0.3)["failed"]
    assert not ready(run, world, without="db1", later=["db2"], timeout=1.0).get("failed")


def test_ready_ignores_only_the_members_that_the_run_excludes(run, world):
    """A member on a dead host must not block all other work, but any other missing member must still fail the check."""
    world.members["meta3"].stop()
    assert not ready(run, world, away=["meta3"], record=True, prove=True).get("failed")
    assert "meta3" in ready(run, world, away=["meta2"], timeout=0.1)["msg"]


@pytest.mark.parametrize(
    ("options", "why"),
    [
        ({"scope": "members", "record": True}, "option record needs scope: cluster"),
        ({"scope": "nodes", "expect": {"db1": [0]}}, "option expect needs scope: cluster"),
        ({"expect": {"meta1": [0]}}, "host meta1 .* has no data node; the data nodes are db1, db2, db3"),
        ({"without": "db9"}, "host db9"),
        ({"expect": {"db1": "all"}}, "option expect"),
        ({"expect": {"db1": 3}}, "option expect"),
        ({"stable": 0}, "stable 1 or more"),
        ({"interval": 0}, "interval more than 0"),
        ({"timeout": -1}, "timeout must be 0 or more"),
    ],
)
def test_ready_refuses_invalid_options_before_any_request(run, world, options, why):
    result = ready(run, world, **options)
    assert result["failed"]
    assert re.search(why, result["msg"])
    assert world.calls == []


def test_leader_moves_the_leadership_once_and_reports_the_change(run, world):
    result = run(meta_leader, world.topology, state="away", host="meta1")
    assert (result["changed"], result["previous"], result["leader"]) == (True, "meta1", "meta2")
    assert result["diff"] == {"before": "leader: meta1\n", "after": "leader: meta2\n"}
    again = run(meta_leader, world.topology, state="away", host="meta1")
    assert (again["changed"], again["leader"]) == (False, "meta2")


def test_leader_in_check_mode_moves_nothing(run, world):
    result = run(meta_leader, world.topology, check=True, state="at", host="meta3")
    assert (result["changed"], result["leader"], world.leader) == (True, "meta3", "meta1")
    topology = world.topology
    world.stop()
    assert run(meta_leader, topology, check=True, state="away", host="meta1")["changed"] is False


def test_leader_refuses_with_a_clear_error(run, world, monkeypatch):
    monkeypatch.setattr(transfer, "SETTLED", 0.0)
    topology = world.topology
    world.members["meta2"].stop()
    assert "the quorum is 2" in run(meta_leader, topology, state="away", host="meta1")["msg"]
    assert "missing: host" in run(meta_leader, topology, state="away")["msg"]
    assert "no HoraeMeta member" in run(meta_leader, topology, state="at", host="db1")["msg"]


def test_info_polls_again_during_an_election_only_with_settle(run, world, monkeypatch):
    polls = []
    observe = observing.observe

    def third_time_lucky(*args, **kwargs):
        polls.append(1)
        world.members["meta2"].names = None if len(polls) == 3 else "meta3"
        return observe(*args, **kwargs)

    monkeypatch.setattr(observing, "observe", third_time_lucky)
    monkeypatch.setattr(observing, "SETTLING", 0.05)
    assert run(cluster_info, world.topology, settle=5)["summary"]["leader"] == "meta1"
    assert len(polls) == 3
    polls.clear()
    assert run(cluster_info, world.topology)["summary"]["healthy"] is False, "without settle there is one look"
    assert len(polls) == 1


def test_info_does_not_wait_if_all_members_are_down(run, world, monkeypatch):
    polls = []
    observe = observing.observe
    monkeypatch.setattr(observing, "observe", lambda *args, **kwargs: polls.append(1) or observe(*args, **kwargs))
    for member in world.members.values():
        member.stop()
    run(cluster_info, world.topology, settle=60)
    assert len(polls) == 1


# These tests use a real etcd, because the lock and the journal need leases and transactions.

ANN = Operation("aaaa", "restart.yml", "ann", "laptop", "2026-11-24T10:00:00Z", "laptop boot1", 100, "1").to_dict()
BOB = Operation("bbbb", "site.yml", "bob", "ci", "2026-11-24T10:05:00Z", "ci boot2", 200, "2").to_dict()


@pytest.fixture
def stored(world, tmp_path, monkeypatch):
    """A fake cluster that stores its keys in a real etcd."""
    monkeypatch.setattr(operation_lock.OperationLock.__init__, "__defaults__", (2.0, str(tmp_path / "run")))
    with etcd(tmp_path) as port:
        world.real_etcd = "http://127.0.0.1:%d" % port
        yield world


def test_beginning_an_operation_returns_an_observation_and_locks_out_other_runs(run, stored):
    begun = run(operation, stored.topology, state="begun", operation=ANN)
    assert begun["operation"] == ANN and begun["changed"]
    assert begun["observation"]["leader"] == "meta1"
    refused = run(operation, stored.topology, state="begun", operation=BOB)
    assert refused["failed"] and refused["holder"] == ANN
    assert "restart.yml by ann on laptop" in refused["msg"]
    assert run(operation, stored.topology, state="begun", operation=BOB, take_over=["aaaa"])["operation"] == BOB
    lost = run(operation, stored.topology, state="step", operation=ANN, name="restart db1")
    assert lost["failed"] and "taken over by site.yml by bob" in lost["msg"]


def test_check_mode_takes_no_lock_and_warns_of_a_held_lock(run, stored, monkeypatch):
    warnings = []
    monkeypatch.setattr(operation.AnsibleModule, "warn", lambda _module, text: warnings.append(text))
    run(operation, stored.topology, check=True, state="begun", operation=BOB)
    assert warnings == []
    run(operation, stored.topology, state="begun", operation=ANN)
    assert not run(operation, stored.topology, check=True, state="begun", operation=BOB).get("failed")
    assert "restart.yml by ann" in warnings[0]
    for state in ("step", "ended", "dropped"):
        assert not run(operation, stored.topology, check=True, state=state, operation=ANN, name="x")["changed"]
    [entry] = journal.Journal(stored.topology).entries()
    assert (entry.operation.id, entry.result, entry.steps) == ("aaaa", journal.RUNNING, ())


def test_ready_ends_the_operation_only_if_the_cluster_is_healthy(run, stored):
    run(operation, stored.topology, state="begun", operation=ANN)
    stored.nodes["db1"].shards[3] = "Opening"
    assert ready(run, stored, timeout=0.1, operation=ANN)["failed"]
    assert operation_lock.EtcdLock(stored.topology, 2).holder().id == "aaaa"
    stored.nodes["db1"].shards[3] = "Ready"
    after = {"db1": {"horaedb": {"version": "2.1.0", "generation": "g"}}}
    assert not ready(run, stored, record=True, operation=ANN, after=after).get("failed")
    [entry] = journal.Journal(stored.topology).entries()
    assert (entry.result, entry.after) == (journal.OK, after)
    assert operation_lock.EtcdLock(stored.topology, 2).holder() is None
    info = run(cluster_info, stored.topology, journal=5)
    assert info["operation"] is None
    assert info["journal"][0]["operation"] == ANN


def test_a_failure_is_reported_even_if_the_journal_cannot_be_written(run, world, monkeypatch):
    monkeypatch.setattr(api_etcd, "PATIENCE", 0.5)
    topology = world.topology
    world.stop()
    result = run(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert not result.get("failed") and not result["changed"]
    assert "restart.yml stopped: db1: it crashed" in result["msg"]
    assert "The journal couldn't be written" in result["msg"] and "lock is free" not in result["msg"]
    assert run(operation, topology, state="ended", operation=ANN)["failed"]


def test_a_failed_run_reports_whether_the_lock_is_free(run, stored):
    """If the lock was taken over but reported as free, the operator would run the command again."""
    topology, bob = stored.topology, {**ANN, "id": "bbbb", "who": "bob"}
    run(operation, topology, state="begun", operation=ANN)
    failed = run(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert "The cluster's lock is free." in failed["msg"]
    run(operation, topology, state="begun", operation=ANN)
    run(operation, topology, state="begun", operation=bob, take_over=["aaaa"])
    late = run(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert "taken over" in late["msg"] and "is free" not in late["msg"]
    assert operation_lock.EtcdLock(topology, 2).holder().id == "bbbb"


def test_a_downtime_is_recorded_shown_and_ended(run, stored):
    topology = stored.topology
    assert run(node_downtime, topology, check=True, state="begun", host="db1", who="ann")["changed"]
    assert run(node_downtime, topology, state="ended", host="db1")["changed"] is False
    begun = run(node_downtime, topology, state="begun", host="db1", who="ann")
    assert begun["changed"] and begun["diff"]["before"] == ""
    again = run(node_downtime, topology, state="begun", host="db1", who="bob")
    assert (again["changed"], again["since"]) == (False, begun["since"])
    info = run(cluster_info, topology)
    assert info["observation"]["cluster"]["downtimes"] == {"db1": {"since": begun["since"], "who": "ann", "by_hand": False}}
    assert info["summary"]["nodes"]["db1"]["downtime"] == "in a planned downtime since %s, by ann" % begun["since"]
    ended = run(node_downtime, topology, state="ended", host="db1")
    assert ended["changed"] and ended["seconds"] >= 0
    assert run(node_downtime, topology, state="ended", host="db1")["seconds"] is None
    assert "they are on db1, db2, db3" in run(node_downtime, topology, state="begun", host="meta1")["msg"]


def test_ending_a_downtime_marks_the_other_nodes_for_a_restart(run, make_world, monkeypatch):
    """They had the shards of the node during its downtime."""
    warnings = []
    monkeypatch.setattr(cluster_ready.AnsibleModule, "warn", lambda _module, text: warnings.append(text))
    world = make_world(topology_type="dynamic")
    others = [node.host for node in world.topology.nodes if node.host != "db1"]
    run(node_downtime, world.topology, state="begun", host="db1")
    assert ready(run, world, record=True)["former_owners"] == []
    run(node_downtime, world.topology, state="ended", host="db1")
    ended = ready(run, world, record=True)
    assert ended["former_owners"] == others and "horaedb.cluster.site" in warnings[0]


def test_ending_a_downtime_that_never_began_marks_no_node(run, make_world):
    """Ending a downtime twice must not mark healthy data nodes for a restart."""
    world = make_world(topology_type="dynamic")
    ready(run, world, record=True)
    run(node_downtime, world.topology, state="ended", host="db1")
    assert ready(run, world, record=True)["former_owners"] == []


def test_beginning_an_operation_records_the_temporary_owners_of_a_dead_nodes_shards(run, stored):
    """If a run starts the dead node and then fails or is killed, the next run must still know which nodes to restart."""
    topology = dataclasses.replace(stored.topology, topology_type="dynamic")
    observation = observing.observe(topology)
    verify.write_record(topology, observation, verify.assignment_of(topology, observation), 5.0)
    stored.nodes["db1"].http.stop()

    def noted():
        return run(cluster_info, topology)["observation"]["cluster"]["record"]["to_restart"]

    run(operation, topology, check=True, state="begun", operation=ANN)
    assert noted() == []
    run(operation, topology, state="begun", operation=ANN)
    assert noted() == [stored.nodes[host].name for host in ("db2", "db3")]


@pytest.mark.parametrize(("state", "why"), [("step", "name"), ("ended", "option operation")])
def test_an_invalid_operation_option_gets_a_clear_error(run, world, state, why):
    result = run(operation, world.topology, state=state, **({} if state == "ended" else {"operation": ANN}))
    assert result["failed"] and why in result["msg"]


@pytest.mark.parametrize("check", [True, False])
def test_a_hung_leader_hands_over_as_soon_as_the_lock_is_held(run, stored, monkeypatch, check):
    """Otherwise no table is reachable until the member is killed on its host. Check mode must not move the leadership."""
    monkeypatch.setattr(observing, "ROUTED_TIMEOUT", 0.4)
    stored.hangs = {"meta1"}
    begun = run(operation, stored.topology, check=check, state="begun", operation=ANN)
    assert begun["observation"]["leader"] == "meta1" and stored.leader == ("meta1" if check else "meta2")
    assert check or "meta1 hangs, and received a request to move its leadership to meta2" in begun["msg"]


def test_beginning_an_operation_without_a_leader_keeps_the_leader_key(run, stored):
    """A run that may still be refused must not revoke the lease of the leader key."""
    post = functools.partial(Client(5).call, "POST")
    lease = post(stored.real_etcd + "/v3/lease/grant", {"TTL": "60"}).json()["ID"]
    fields = {"key": b"/horaedb/members/leader", "value": b"\x16http://192.0.2.13:2379"}
    post(stored.real_etcd + "/v3/kv/put", {"lease": lease, **{name: base64.b64encode(text).decode() for name, text in fields.items()}})
    stored.leader, stored.etcd_leader = "", "meta1"
    begun = run(operation, stored.topology, state="begun", operation=ANN, settle=0)
    assert begun["observation"]["leader"] is None
    assert int(post(stored.real_etcd + "/v3/lease/timetolive", {"ID": lease}).json()["TTL"]) > 0


def test_ready_returns_the_hung_members(run, world, monkeypatch):
    """roles/operation/tasks/wait_ready.yml acts on this result."""
    monkeypatch.setattr(observing, "ROUTED_TIMEOUT", 0.4)
    assert ready(run, world)["hung"] == []
    world.hangs = {"meta1"}
    result = run(cluster_ready, world.topology, request_timeout=2.0, timeout=20, interval=0.05)
    assert result["failed"]
    assert (result["hung"], world.leader) == (["meta1"], "meta2")


def test_a_hung_member_is_killed_through_its_systemd_unit(run, world, monkeypatch, tmp_path):
    """systemctl sends SIGKILL and then starts the unit, because the unit may have been stopped in the meantime."""
    monkeypatch.setattr(observing, "ROUTED_TIMEOUT", 0.4)
    program, call_log = tmp_path / "systemctl", tmp_path / "said"
    program.write_text('#!/bin/sh\n[ "$1" = show ] && echo 1 || echo "$@" >> %s\n' % call_log)
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    world.hangs, world.leader = {"meta2"}, "meta1"
    assert run(meta_leader, world.topology, check=True, state="cured", host="meta2")["killed"] == 1
    assert not call_log.exists()
    result = run(meta_leader, world.topology, state="cured", host="meta2", timeout=6)
    assert result["failed"], "this systemctl ends nothing"
    assert "HoraeMeta on meta2 was killed" in result["msg"]
    assert call_log.read_text().splitlines()[:2] == ["kill --signal=SIGKILL horaemeta.service", "start --no-block horaemeta.service"]
    world.hangs = set()
    again = run(meta_leader, world.topology, state="cured", host="meta2")
    assert (again["changed"], again["killed"], again["hung"]) == (False, 0, [])
    assert "missing: host" in run(meta_leader, world.topology, state="cured")["msg"]
    assert "no HoraeMeta member" in run(meta_leader, world.topology, state="cured", host="db1")["msg"]
