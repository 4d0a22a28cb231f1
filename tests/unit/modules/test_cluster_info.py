"""The module cluster_info."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import read as health_read
from ansible_collections.horaedb.cluster.plugins.modules import cluster_info


@pytest.mark.parametrize("check", [False, True])
def test_info_reads_and_changes_nothing(run_module, world, check):
    world.simulator = True
    result = run_module(cluster_info, world.topology, check)
    assert result["changed"] is False
    assert result["summary"]["healthy"] is True
    assert result["summary"]["leader"] == "meta1"
    assert result["summary"]["nodes"]["db1"]["shards"] == [0, 3, 6]
    assert result["summary"]["endpoint"] == world.topology.node("db1").http.url
    assert result["observation"]["cluster"]["view"]["3"] == [world.nodes["db1"].name]
    assert result["summary"]["simulator"] is True
    assert {call.method for call in world.calls if call.path != "/api/v1/getNodeShards"} == {"GET"}


def test_info_never_fails_because_something_is_down(run_module, world):
    topology = world.topology
    world.stop()
    result = run_module(cluster_info, topology)
    assert not result.get("failed")
    assert result["summary"]["healthy"] is False
    assert len(result["summary"]["problems"]) == 6
    assert result["summary"]["endpoint"] is None


def test_info_returns_a_serving_node_as_the_endpoint(run_module, world):
    world.nodes["db1"].grpc.close()
    result = run_module(cluster_info, world.topology)
    assert result["summary"]["endpoint"] == world.topology.node("db2").http.url


def test_info_polls_again_during_an_election_only_with_settle(run_module, world, monkeypatch):
    polls = []
    observe = health_read.observe

    def observe_until_elected(*args, **kwargs):
        polls.append(1)
        world.members["meta2"].names = None if len(polls) == 3 else "meta3"
        return observe(*args, **kwargs)

    monkeypatch.setattr(health_read, "observe", observe_until_elected)
    monkeypatch.setattr(health_read, "SETTLING", 0.05)
    assert run_module(cluster_info, world.topology, settle=5)["summary"]["leader"] == "meta1"
    assert len(polls) == 3
    polls.clear()
    assert run_module(cluster_info, world.topology)["summary"]["healthy"] is False, "without settle the module polls once"
    assert len(polls) == 1


def test_info_does_not_wait_if_all_members_are_down(run_module, world, monkeypatch):
    polls = []
    observe = health_read.observe
    monkeypatch.setattr(health_read, "observe", lambda *args, **kwargs: polls.append(1) or observe(*args, **kwargs))
    for member in world.members.values():
        member.stop()
    run_module(cluster_info, world.topology, settle=60)
    assert len(polls) == 1
