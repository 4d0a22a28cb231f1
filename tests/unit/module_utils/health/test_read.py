"""Reading the cluster ends in time and reports the state, even if daemons fail."""

from __future__ import annotations

import json
import threading
import time
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks, read
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation, shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe, settled
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment

from tests.support.brokers import free_port

RECORD = Assignment("defaultCluster", "static", {0: "192.0.2.21:8831"}, ("192.0.2.21:8831",))


def test_a_healthy_cluster_is_read_completely(world):
    world.kv[assignment.key("defaultCluster")] = (RECORD.to_json(), 7)
    observation = observe(world.topology)
    assert observation.leader == "meta1"
    assert [(m.host, m.reachable, m.etcd_healthy, m.voting, m.leader, m.etcd_leader, m.applied) for m in observation.members] == [
        (host, True, True, True, "meta1", "meta1", 1000) for host in ("meta1", "meta2", "meta3")
    ]
    assert [(n.host, n.reachable, n.ok, n.grpc) for n in observation.nodes] == [(host, True, True, True) for host in ("db1", "db2", "db3")]
    assert observation.nodes[0].shards == {0: "Ready", 3: "Ready", 6: "Ready"}
    assert observation.cluster.entry.shard_total == 8
    assert observation.cluster.view[3] == (world.nodes["db1"].name,)
    assert observation.cluster.record == RECORD
    assert observation.cluster.record_revision == 7
    assert observation.cluster.errors == ()
    assert shards_by_host(world.topology, observation) == {"db1": (0, 3, 6), "db2": (1, 4, 7), "db3": (2, 5)}
    assert [(m.name, m.peer_urls) for m in observation.etcd_members][0] == ("name-meta1", ("http://192.0.2.11:2380",))


def test_a_leader_outside_the_inventory_is_reported_by_its_etcd_name(world):
    """If its leader was removed from the inventory, a running cluster must not be treated as down and changed."""
    without_leader = replace(world.topology, members=world.topology.members[1:])
    observation = observe(without_leader, identify=True)
    assert (observation.leader, observation.is_running, observation.cluster) == ("name-meta1", True, None)
    assert [member.name for member in observation.etcd_members] == ["name-meta1", "name-meta2", "name-meta3"]
    assert any("name-meta1" in str(problem) for problem in checks.problems(without_leader, observation))


def test_settling_waits_for_the_successor_of_a_dead_leader(world, monkeypatch):
    """Followers still name a leader that lost its disk. If it is checked then, the member list is unknown and it starts without data."""
    monkeypatch.setattr(read, "SETTLING", 0.1)
    world.members["meta1"].stop()
    observation = observe(world.topology, 5, identify=True)
    assert (observation.leader, observation.electing(world.topology), len(observation.etcd_members)) == ("meta1", True, 3)
    threading.Timer(0.8, setattr, (world, "leader", "meta2")).start()
    assert settled(world.topology, 5, 10).leader == "meta2"


def test_an_observation_survives_a_json_round_trip(world):
    world.kv[assignment.key("defaultCluster")] = (RECORD.to_json(), 7)
    world.diagnose = {"unregisteredShards": [1], "unreadyShards": {"2": {"nodeName": "n", "status": "partialOpen"}}}
    observation = observe(world.topology)
    assert Observation.from_dict(json.loads(json.dumps(observation.to_dict()))) == observation


def test_unknown_fields_of_a_newer_release_are_ignored(world):
    observation = observe(world.topology)
    data = observation.to_dict()
    for part in (data, data["members"][0], data["nodes"][0], data["cluster"], data["cluster"]["entry"], data["etcd_members"][0]):
        part["new_in_9"] = {"x": 1}
    assert Observation.from_dict(data) == observation


def test_fresh_hosts_are_reported_as_silent_without_leader_or_cluster(world):
    world.stop()
    observation = observe(world.topology)
    assert observation.silent
    assert observation.leader is None
    assert observation.cluster is None
    assert "connection refused" in observation.members[0].errors[0]
    assert "connection refused" in observation.nodes[0].errors[0]


def test_unresponsive_daemons_cost_one_timeout_in_total(world):
    for member in world.members.values():
        member.api.hang = member.etcd.hang = True
    for node in world.nodes.values():
        node.http.hang = True
    began = time.monotonic()
    observation = observe(world.topology, timeout=0.5)
    assert time.monotonic() - began < 1.2
    assert observation.silent
    assert "nothing within 0.5 s" in observation.nodes[2].errors[0]


def test_unresponsive_daemons_do_not_prevent_reading_the_other_daemons(world):
    world.members["meta3"].api.hang = world.members["meta3"].etcd.hang = True
    world.nodes["db2"].http.hang = True
    observation = observe(world.topology, timeout=2)
    assert observation.leader == "meta1"
    assert len(observation.cluster.view) == 8
    assert [m.reachable for m in observation.members] == [True, True, False]
    assert [n.reachable for n in observation.nodes] == [True, False, True]


@pytest.mark.parametrize(("empty_responses", "names"), [(0, ("defaultCluster",)), (2, ("defaultCluster",)), (99, ())])
def test_the_request_is_repeated_after_an_empty_list(world, empty_responses, names):
    world.empty_lists = empty_responses
    assert observe(world.topology).cluster.names == names


def test_a_member_without_quorum_is_ignored(world):
    """Such a member still responds, but reports an outdated leader."""
    world.members["meta3"].healthy = False
    world.members["meta3"].names = "meta2"
    observation = observe(world.topology)
    assert observation.leader == "meta1"
    assert not observation.members[2].voting
    assert "HTTP 503" in observation.members[2].errors[0]


@pytest.mark.parametrize("reported_leader", ["meta3", ""])
def test_a_follower_does_not_determine_the_leader(world, reported_leader):
    """A member with outdated addresses can't read the leader key. That must not hide a healthy leader."""
    world.members["meta2"].names = reported_leader
    observation = observe(world.topology)
    assert observation.leader == "meta1"
    assert observation.cluster is not None
    # A member that can't read the leader key reports none permanently, and isn't waited for.
    assert observation.electing(world.topology) == bool(reported_leader)


def test_a_leader_is_reported_only_if_etcd_agrees(world):
    for member in world.members.values():
        member.names = "meta2"  # All members report meta2, but etcd's leader is meta1
    assert observe(world.topology).leader is None


def test_a_learner_is_reported_as_a_non_voting_member(world):
    world.members["meta3"].learner = True
    observation = observe(world.topology)
    assert (observation.members[2].learner, observation.members[2].voting) == (True, False)
    assert observation.leader == "meta1"


@pytest.mark.parametrize(
    ("path", "reply"),
    [
        ("/api/v1/clusters", (200, b"<html>a proxy's page</html>")),
        ("/api/v1/clusters", (200, {"status": "success", "data": {"Name": "x"}})),
        ("/api/v1/getNodeShards", (200, {"status": "success", "data": [1, 2]})),
        ("/api/v1/getNodeShards", (500, {"status": "error", "error": "(#500)get node shards", "msg": "cluster not found"})),
        ("/debug/diagnose/defaultCluster/shards", (200, {"status": "success", "data": None})),
        ("/debug/leader", (200, {"status": "success", "data": {"no": "url"}})),
        ("/debug/leader", (200, [])),
    ],
)
def test_an_invalid_response_is_reported_without_raising_an_exception(world, path, reply):
    world.broken[path] = reply
    observation = observe(world.topology)
    errors = [*(observation.cluster.errors if observation.cluster else ()), *(error for m in observation.members for error in m.errors)]
    assert errors or observation.leader is None


def test_null_collections_from_go_are_read_as_empty(world):
    world.broken["/api/v1/getNodeShards"] = (200, {"status": "success", "data": {"NodeShards": None}})
    world.diagnose = {"unregisteredShards": None, "unreadyShards": None}
    cluster = observe(world.topology).cluster
    assert (cluster.view, cluster.unregistered, cluster.unready, cluster.errors) == ({}, (), {}, ())


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("nonsense", "isn't a record"),
        ("[]", "isn't a record"),
        ('{"version": 1}', "isn't a record"),
        ('{"version": 2, "cluster": "c"}', "version 2"),
        ('{"version": 1, "cluster": "c", "topology_type": "static", "shards": {"x": "y"}, "nodes": []}', "isn't a record"),
    ],
)
def test_an_unreadable_record_is_reported_as_an_error(world, text, message):
    key = assignment.key("defaultCluster")
    world.kv[key] = (text, 5)
    cluster = observe(world.topology).cluster
    assert cluster.record is None
    assert cluster.record_revision == 5
    assert message in cluster.record_errors[0]
    assert key in cluster.record_errors[0]


def test_simulators_are_recognized(world):
    assert not observe(world.topology, identify=True).simulator
    world.simulator = True
    observation = observe(world.topology, identify=True)
    assert observation.simulator
    assert observation.members[0].version == "2.1.0"


def test_only_the_requested_daemons_are_read(world):
    observation = observe(world.topology, members=(), nodes=["db2"], cluster=False)
    assert (observation.members, [n.host for n in observation.nodes]) == ((), ["db2"])
    assert {call.host for call in world.calls} == {"db2"}


def test_a_node_is_read_at_its_former_port_until_its_restart(world):
    """Otherwise serving nodes look dead after horaedb_http_port has changed, and the rolling restart never begins."""
    closed_port = free_port()
    nodes = tuple(replace(node, http_port=closed_port, former_http_port=node.http_port) for node in world.topology.nodes)
    assert [(n.reachable, n.ok, n.grpc, n.version) for n in observe(replace(world.topology, nodes=nodes), identify=True).nodes] == [
        (n.reachable, n.ok, n.grpc, n.version) for n in observe(world.topology, identify=True).nodes
    ]
    unreachable_nodes = tuple(replace(node, former_http_port=closed_port) for node in nodes)
    silent_node = observe(replace(world.topology, nodes=unreachable_nodes)).nodes[0]
    assert not silent_node.reachable and ":%d" % closed_port in silent_node.errors[0]
