"""The module cluster_ready."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import read as health_read
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.modules import cluster_ready

from tests.unit.modules.module_calls import run_ready

RECORD_KEY = assignment.key("defaultCluster")


def test_ready_passes_and_returns_the_shard_assignment(run_module, world):
    result = run_ready(run_module, world)
    assert result["changed"] is False
    assert result["assignment"] == {"db1": [0, 3, 6], "db2": [1, 4, 7], "db3": [2, 5]}
    assert (result["leader"], result["proved"], result["record_written"]) == ("meta1", False, False)
    assert RECORD_KEY not in world.kv
    assert not any(call.path == "/sql" for call in world.calls)


def test_ready_writes_the_assignment_record_once(run_module, world):
    first = run_ready(run_module, world, record=True, prove=True)
    assert (first["changed"], first["record_written"], first["proved"]) == (True, True, True)
    assert first["diff"]["before"] == ""
    assert json.loads(first["diff"]["after"])["shards"] == {str(shard): name for shard, name in world.view}
    record = world.kv[RECORD_KEY]
    second = run_ready(run_module, world, record=True, prove=True)
    assert (second["changed"], second["record_written"], second["proved"]) == (False, False, True)
    assert world.kv[RECORD_KEY] == record


def test_ready_in_check_mode_writes_nothing(run_module, world):
    result = run_ready(run_module, world, check=True, record=True, prove=True)
    assert (result["changed"], result["record_written"], result["proved"]) == (True, True, False)
    assert "192.0.2.21" in result["diff"]["after"]
    assert RECORD_KEY not in world.kv
    assert not [call for call in world.calls if call.path in ("/sql", "/debug/flush_memtable")]


def test_ready_in_check_mode_passes_on_fresh_hosts(run_module, world, warnings):
    topology = world.topology
    world.stop()
    result = run_module(cluster_ready, topology, check=True, timeout=1, interval=0.05, record=True, prove=True)
    assert result["changed"] is True
    assert result["assignment"] == {"db1": [], "db2": [], "db3": []}
    assert len(result["problems"]) == len(warnings) == 6
    assert run_module(cluster_ready, topology, timeout=0.1, interval=0.05)["failed"]


def test_a_former_shard_owner_is_reported_until_it_is_restarted(run_module, make_world, warnings):
    """The next run must still be able to see that the data node needs a restart."""
    world = make_world(topology_type="dynamic")
    assert run_ready(run_module, world, record=True)["record_written"]
    world.nodes["db2"].shards[0] = world.nodes["db1"].shards.pop(0)
    world.view[0] = (0, world.nodes["db2"].name)
    first, second = run_ready(run_module, world, record=True), run_ready(run_module, world, record=True, restarted=["db1"])
    assert (first["former_owners"], first["record_written"]) == (["db1"], False)
    assert len(warnings) == 1 and warnings[0].startswith("db1 gave shards to other data nodes")
    assert second["record_written"] and run_ready(run_module, world, record=True)["former_owners"] == []


def test_nothing_is_tested_or_recorded_until_the_cluster_is_ready(run_module, world):
    world.nodes["db1"].shards[3] = "Opening"
    result = run_ready(run_module, world, timeout=0.2, record=True, prove=True)
    assert result["failed"]
    assert "shard 3 is Opening" in result["problems"][0]
    assert RECORD_KEY not in world.kv
    assert not any(call.path == "/sql" for call in world.calls)


def test_nothing_is_recorded_if_the_write_read_test_fails(run_module, world):
    world.nodes["db3"].flush = {"success": [], "failed": ["t"]}
    result = run_ready(run_module, world, record=True, prove=True)
    assert "couldn't flush t" in result["msg"]
    assert RECORD_KEY not in world.kv


def test_ready_accepts_a_previous_assignment_as_the_expected_shards(run_module, world):
    previous = run_ready(run_module, world)
    assert not run_ready(run_module, world, expect={"db2": previous["assignment"]["db2"]}).get("failed")
    assert "instead of 1, 4" in run_ready(run_module, world, expect={"db2": [1, 4]}, timeout=0.1)["msg"]


def test_ready_ignores_the_node_that_is_about_to_be_restarted(run_module, world):
    world.nodes["db2"].shards[4] = "Opening"
    result = run_ready(run_module, world, without="db2")
    assert result["assignment"]["db2"] == [1, 4, 7]
    assert run_ready(run_module, world, without="db1", timeout=0.1)["failed"]


def test_ready_does_not_wait_for_shards_of_nodes_restarted_later(run_module, world, monkeypatch):
    monkeypatch.setattr(verify, "OPENS", -30.0)
    del world.nodes["db2"].shards[4]
    assert run_ready(run_module, world, without="db1", timeout=0.3)["failed"]
    assert not run_ready(run_module, world, without="db1", later=["db2"], timeout=15).get("failed")


def test_ready_ignores_only_the_members_that_the_run_excludes(run_module, world):
    """A member on a dead host must not block all other work, but any other missing member must still fail the check."""
    world.members["meta3"].stop()
    assert not run_ready(run_module, world, away=["meta3"], record=True, prove=True).get("failed")
    assert "meta3" in run_ready(run_module, world, away=["meta2"], timeout=0.1)["msg"]


@pytest.mark.parametrize(
    ("options", "message"),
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
def test_ready_refuses_invalid_options_before_any_request(run_module, world, options, message):
    result = run_ready(run_module, world, **options)
    assert result["failed"]
    assert re.search(message, result["msg"])
    assert world.calls == []


def test_ready_returns_the_hung_members(run_module, world, monkeypatch):
    """roles/operation/tasks/wait_ready.yml acts on this result."""
    monkeypatch.setattr(health_read, "ROUTED_TIMEOUT", 0.4)
    assert run_ready(run_module, world)["hung"] == []
    world.hangs = {"meta1"}
    result = run_module(cluster_ready, world.topology, request_timeout=2.0, timeout=20, interval=0.05)
    assert result["failed"]
    assert (result["hung"], world.leader) == (["meta1"], "meta2")
