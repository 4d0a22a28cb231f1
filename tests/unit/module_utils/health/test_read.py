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


def test_a_whole_cluster(world):
    world.kv[assignment.key("defaultCluster")] = (RECORD.to_json(), 7)
    seen = observe(world.topology)
    assert seen.leader == "meta1"
    assert [(m.host, m.reachable, m.etcd_healthy, m.voting, m.leader, m.etcd_leader, m.applied) for m in seen.members] == [
        (host, True, True, True, "meta1", "meta1", 1000) for host in ("meta1", "meta2", "meta3")
    ]
    assert [(n.host, n.reachable, n.ok, n.grpc) for n in seen.nodes] == [(host, True, True, True) for host in ("db1", "db2", "db3")]
    assert seen.nodes[0].shards == {0: "Ready", 3: "Ready", 6: "Ready"}
    assert seen.cluster.entry.shard_total == 8
    assert seen.cluster.view[3] == (world.nodes["db1"].name,)
    assert seen.cluster.record == RECORD
    assert seen.cluster.record_revision == 7
    assert seen.cluster.errors == ()
    assert shards_by_host(world.topology, seen) == {"db1": (0, 3, 6), "db2": (1, 4, 7), "db3": (2, 5)}
    assert [(m.name, m.peer_urls) for m in seen.etcd_members][0] == ("name-meta1", ("http://192.0.2.11:2380",))


def test_a_leader_that_is_not_in_the_inventory_is_called_by_its_name(world):
    """Breaks when a cluster is taken for dead, and changed, because the one who leads it was taken out of the inventory."""
    without = replace(world.topology, members=world.topology.members[1:])
    seen = observe(without, identify=True)
    assert (seen.leader, seen.lives, seen.cluster) == ("name-meta1", True, None)
    assert [one.name for one in seen.etcd_members] == ["name-meta1", "name-meta2", "name-meta3"]
    assert any("name-meta1" in str(problem) for problem in checks.problems(without, seen))


def test_a_dead_leader_is_waited_out(world, monkeypatch):
    """Breaks when a leader that lost its disk is judged while the others still name it. The member list is then unknown, and it starts without data."""
    monkeypatch.setattr(read, "SETTLING", 0.1)
    world.members["meta1"].stop()
    seen = observe(world.topology, 5, identify=True)
    assert (seen.leader, seen.electing(world.topology), len(seen.etcd_members)) == ("meta1", True, 3)
    threading.Timer(0.8, setattr, (world, "leader", "meta2")).start()
    assert settled(world.topology, 0.5, 10).leader == "meta2"


def test_an_observation_survives_json(world):
    world.kv[assignment.key("defaultCluster")] = (RECORD.to_json(), 7)
    world.diagnose = {"unregisteredShards": [1], "unreadyShards": {"2": {"nodeName": "n", "status": "partialOpen"}}}
    seen = observe(world.topology)
    assert Observation.from_dict(json.loads(json.dumps(seen.to_dict()))) == seen


def test_fields_of_a_newer_release_are_no_obstacle(world):
    seen = observe(world.topology)
    data = seen.to_dict()
    for part in (data, data["members"][0], data["nodes"][0], data["cluster"], data["cluster"]["entry"], data["etcd_members"][0]):
        part["new_in_9"] = {"x": 1}
    assert Observation.from_dict(data) == seen


def test_fresh_hosts_are_silent_and_nothing_else(world):
    topology = world.topology
    world.stop()
    seen = observe(topology)
    assert seen.silent
    assert seen.leader is None
    assert seen.cluster is None
    assert "connection refused" in seen.members[0].errors[0]
    assert "connection refused" in seen.nodes[0].errors[0]


def test_black_holes_cost_one_timeout_altogether(world):
    for member in world.members.values():
        member.api.hang = member.etcd.hang = True
    for node in world.nodes.values():
        node.http.hang = True
    began = time.monotonic()
    seen = observe(world.topology, timeout=0.5)
    assert time.monotonic() - began < 1.2
    assert seen.silent
    assert "nothing within 0.5 s" in seen.nodes[2].errors[0]


def test_a_black_hole_does_not_keep_the_rest_from_being_read(world):
    world.members["meta3"].api.hang = world.members["meta3"].etcd.hang = True
    world.nodes["db2"].http.hang = True
    seen = observe(world.topology, timeout=2)
    assert seen.leader == "meta1"
    assert len(seen.cluster.view) == 8
    assert [m.reachable for m in seen.members] == [True, True, False]
    assert [n.reachable for n in seen.nodes] == [True, False, True]


@pytest.mark.parametrize(("empty", "names"), [(0, ("defaultCluster",)), (2, ("defaultCluster",)), (99, ())])
def test_the_request_is_repeated_after_an_empty_list(world, empty, names):
    world.empty_lists = empty
    assert observe(world.topology).cluster.names == names


def test_a_member_without_quorum_is_ignored(world):
    """It answers, and remembers a leader that is long gone."""
    world.members["meta3"].healthy = False
    world.members["meta3"].names = "meta2"
    seen = observe(world.topology)
    assert seen.leader == "meta1"
    assert not seen.members[2].voting
    assert "HTTP 503" in seen.members[2].errors[0]


@pytest.mark.parametrize("names", ["meta3", ""])
def test_a_follower_does_not_determine_the_leader(world, names):
    """Breaks when a member with outdated addresses, which can't read the leader key, makes a healthy leader unknown."""
    world.members["meta2"].names = names
    seen = observe(world.topology)
    assert seen.leader == "meta1"
    assert seen.cluster is not None
    # A member that can't read the leader key reports none permanently, and isn't waited for.
    assert seen.electing(world.topology) == bool(names)


def test_a_leader_counts_only_where_etcd_agrees(world):
    for member in world.members.values():
        member.names = "meta2"  # HoraeMeta says meta2 everywhere, etcd's leader is meta1
    assert observe(world.topology).leader is None


def test_a_learner_is_seen_as_one(world):
    world.members["meta3"].learner = True
    seen = observe(world.topology)
    assert (seen.members[2].learner, seen.members[2].voting) == (True, False)
    assert seen.leader == "meta1"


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
def test_nonsense_is_data(world, path, reply):
    world.broken[path] = reply
    seen = observe(world.topology)
    told = [*(seen.cluster.errors if seen.cluster else ()), *(error for m in seen.members for error in m.errors)]
    assert told or seen.leader is None


def test_empty_answers_of_go_are_null(world):
    world.broken["/api/v1/getNodeShards"] = (200, {"status": "success", "data": {"NodeShards": None}})
    world.diagnose = {"unregisteredShards": None, "unreadyShards": None}
    cluster = observe(world.topology).cluster
    assert (cluster.view, cluster.unregistered, cluster.unready, cluster.errors) == ({}, (), {}, ())


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("nonsense", "isn't a record"),
        ("[]", "isn't a record"),
        ('{"version": 1}', "isn't a record"),
        ('{"version": 2, "cluster": "c"}', "version 2"),
        ('{"version": 1, "cluster": "c", "topology_type": "static", "shards": {"x": "y"}, "nodes": []}', "isn't a record"),
    ],
)
def test_a_record_that_cannot_be_read_is_not_taken_for_none(world, text, why):
    key = assignment.key("defaultCluster")
    world.kv[key] = (text, 5)
    cluster = observe(world.topology).cluster
    assert cluster.record is None
    assert cluster.record_revision == 5
    assert why in cluster.record_errors[0]
    assert key in cluster.record_errors[0]


def test_simulators_are_recognized(world):
    assert not observe(world.topology, identify=True).simulator
    world.simulator = True
    seen = observe(world.topology, identify=True)
    assert seen.simulator
    assert seen.members[0].version == "2.1.0"


def test_only_the_requested_daemons_are_read(world):
    seen = observe(world.topology, members=(), nodes=["db2"], cluster=False)
    assert (seen.members, [n.host for n in seen.nodes]) == ((), ["db2"])
    assert {call.host for call in world.calls} == {"db2"}


def test_a_node_is_read_at_its_former_port_until_its_restart(world):
    """Breaks when a changed horaedb_http_port makes nodes that serve look dead, so that the roll never begins."""
    closed_port = free_port()
    nodes = tuple(replace(node, http_port=closed_port, former_http_port=node.http_port) for node in world.topology.nodes)
    assert [(n.reachable, n.ok, n.grpc, n.version) for n in observe(replace(world.topology, nodes=nodes), identify=True).nodes] == [
        (n.reachable, n.ok, n.grpc, n.version) for n in observe(world.topology, identify=True).nodes
    ]
    gone = tuple(replace(node, former_http_port=closed_port) for node in nodes)
    silent = observe(replace(world.topology, nodes=gone)).nodes[0]
    assert not silent.reachable and ":%d" % closed_port in silent.errors[0]
