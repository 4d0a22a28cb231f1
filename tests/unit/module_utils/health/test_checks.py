"""The checks report each defect with its host. Every case breaks one part of a healthy cluster."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment


def find_problems(world, **options):
    return checks.problems(world.topology, observe(world.topology, timeout=1.0), **options)


def write_record(world, shards=None):
    """Write the assignment record from the current shard map, or from `shards`."""
    record = Assignment("defaultCluster", world.topology_type, shards or dict(world.view), tuple(n.name for n in world.nodes.values()))
    world.kv[assignment.key("defaultCluster")] = (record.to_json(), 7)


def unmap(world, *shards):
    world.view = [(shard, name) for shard, name in world.view if shard not in shards]


def remap(world, shard, name):
    world.view = [(s, name if s == shard else n) for s, n in world.view]


def drop_shards(world, host, *shards):
    for shard in shards:
        del world.nodes[host].shards[shard]


CASES = {
    "a follower is down": (
        lambda w: w.members["meta3"].stop(),
        [("silent", "member meta3 (127.0.0.1:{meta3}) doesn't answer: ")],
    ),
    "a member's etcd has no quorum": (
        lambda w: setattr(w.members["meta3"], "healthy", False),
        [("member", "member meta3 (127.0.0.1:{meta3}) isn't healthy: ")],
    ),
    "a member's etcd reports unhealthy with status 200": (
        lambda w: setattr(w.members["meta3"], "alarmed", True),
        [("member", "/health reports that it isn't healthy: {{")],
    ),
    "a member is a learner": (
        lambda w: setattr(w.members["meta2"], "learner", True),
        [("member", "member meta2 (127.0.0.1:{meta2}) is a learner")],
    ),
    "a member lags": (
        lambda w: setattr(w.members["meta2"], "applied", 899),
        [("member", "member meta2 (127.0.0.1:{meta2}) is 101 log entries behind the leader meta1")],
    ),
    "a member follows another leader": (
        lambda w: setattr(w.members["meta3"], "names", "meta2"),
        [("follower", "member meta3 ")],
    ),
    "a member can't read the leader key": (
        lambda w: setattr(w.members["meta3"], "names", ""),
        [("follower", "member meta3 ")],
    ),
    "a member is not in the inventory": (
        lambda w: w.foreign_members.append({"ID": "255", "name": "stranger"}),
        [("stranger", "etcd has stranger (id ff), which isn't a member in the inventory")],
    ),
    "a member that never started": (
        lambda w: w.foreign_members.append({"ID": "255"}),
        [("stranger", "etcd has a member that was added and never started (id ff)")],
    ),
    "a member of the inventory that never started": (
        lambda w: w.foreign_members.append({"ID": "255", "peerURLs": [w.topology.members[1].peer_url]}),
        [("stranger", "the member on meta2 was added to etcd, but has never started")],
    ),
    "a node is down": (
        lambda w: w.nodes["db2"].http.stop(),
        [
            ("silent", "data node db2 ({db2}) doesn't answer: "),
            ("silent", "shards 1, 4, 7 are mapped to data node db2 ({db2}), which doesn't answer"),
        ],
    ),
    "a node accepts no gRPC": (
        lambda w: w.nodes["db2"].grpc.close(),
        [("node", "data node db2 ({db2}) isn't serving: 127.0.0.1:")],
    ),
    "no such cluster": (
        lambda w: w.clusters[0].update(Name="other"),
        [("cluster", "HoraeMeta has no cluster defaultCluster (it has: other)")],
    ),
    "another number of shards": (
        lambda w: w.clusters[0].update(ShardTotal=9),
        [
            ("cluster", "cluster defaultCluster was created with 9 shards, but the inventory has 8"),
            ("shard", "shard 8 is mapped to no data node"),
        ],
    ),
    "the shard map can't be read": (
        lambda w: w.broken.update({"/api/v1/getNodeShards": (500, {"status": "error", "error": "no"})}),
        [("cluster", "/api/v1/getNodeShards answered HTTP 500: no")],
    ),
    "shards are unmapped": (
        lambda w: (unmap(w, 1, 4), drop_shards(w, "db2", 1, 4)),
        [("shard", "shards 1, 4 are mapped to no data node")],
    ),
    "the mapping is lost while all nodes serve": (
        lambda w: unmap(w, 1, 4),
        [("shard", "shards 1, 4 are mapped to no data node, although data node db2 ({db2}) has it")],
    ),
    "a shard is mapped twice": (
        lambda w: w.view.append((3, w.nodes["db3"].name)),
        [("shard", "shard 3 is mapped 2 times: to db1 ({db1}), db3 ({db3})")],
    ),
    "a shard beyond the total": (
        lambda w: w.view.append((8, w.nodes["db3"].name)),
        [("shard", "shard 8 is known to HoraeMeta, but the cluster has only 8 shards")],
    ),
    "a shard is mapped to an unknown node": (
        lambda w: (remap(w, 3, "192.0.2.99:8831"), drop_shards(w, "db1", 3)),
        [("shard", "shard 3 is mapped to 192.0.2.99:8831, which isn't a data node in the inventory")],
    ),
    "the node doesn't have its shard": (
        lambda w: drop_shards(w, "db1", 3),
        [("shard", "shard 3 is mapped to data node db1 ({db1}), which doesn't have it")],
    ),
    "the node is opening its shard": (
        lambda w: w.nodes["db1"].shards.update({3: "Opening"}),
        [("shard", "shard 3 is Opening on data node db1 ({db1}), not Ready")],
    ),
    "two nodes hold one shard": (
        lambda w: w.nodes["db2"].shards.update({3: "Ready"}),
        [("shard", "shard 3 is mapped to data node db1 ({db1}), but also held by db2 ({db2})")],
    ),
    "diagnosed as unregistered": (
        lambda w: w.diagnose.update(unregisteredShards=[3]),
        [("shard", "shard 3 is not registered, according to HoraeMeta")],
    ),
    "diagnosed as unready": (
        lambda w: w.diagnose.update(unreadyShards={"3": {"nodeName": "n1", "status": "partialOpen"}}),
        [("shard", "shard 3 is partialOpen on n1, according to HoraeMeta")],
    ),
    "shards are forgotten": (
        lambda w: (write_record(w), unmap(w, 1, 4), drop_shards(w, "db2", 1, 4)),
        [("forgotten", "shards 1, 4 are forgotten: mapped to no data node; by the record the data is on db2 ({db2}).")],
    ),
    "a served shard is forgotten": (
        lambda w: (write_record(w), unmap(w, 1)),
        [("forgotten", "shard 1 is forgotten: mapped to no data node, although data node db2 ({db2}) has it; by the record")],
    ),
    "a shard is mapped away from its data": (
        lambda w: write_record(w, {**dict(w.view), 3: w.nodes["db2"].name}),
        [("forgotten", "shard 3 is mapped to data node db1 ({db1}), but by the record the data is on db2 ({db2}). Repair")],
    ),
    "a record that can't be read": (
        lambda w: w.kv.update({assignment.key("defaultCluster"): ("{", 3)}),
        [("cluster", "the record under /ansible/horaedb.cluster/defaultCluster/assignment in etcd can't be read")],
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_each_defect_is_reported_with_its_kind_and_message(world, case):
    inject_fault, expected = CASES[case]
    labels = {host: node.name for host, node in world.nodes.items()}
    labels.update({host: str(member.api.port) for host, member in world.members.items()})
    assert find_problems(world) == []
    inject_fault(world)
    problems = find_problems(world)
    assert [problem.kind for problem in problems] == [kind for kind, _text in expected]
    for problem, (_kind, text) in zip(problems, expected):
        assert text.format(**labels) in problem.text


def test_a_stopped_cluster_reports_every_daemon_as_silent(world):
    world.stop()
    problems = find_problems(world)
    assert {problem.kind for problem in problems} == {checks.SILENT}
    assert len(problems) == 6


def test_an_empty_shard_map_is_reported_with_the_required_node_count(world):
    world.view = []
    for node in world.nodes.values():
        node.shards = {}
    assert [str(p) for p in find_problems(world)] == [
        "shards 0, 1, 2, 3, 4, 5, 6, 7 are mapped to no data node; HoraeMeta assigns the first shards once 3 data nodes have registered"
    ]


def test_a_dynamic_cluster_accepts_moved_shards_and_suggests_a_leadership_move(make_world):
    world = make_world(topology_type="dynamic")
    write_record(world, {**dict(world.view), 3: world.nodes["db2"].name})
    assert find_problems(world) == []
    unmap(world, 1)
    assert [p.kind for p in find_problems(world)] == [checks.SHARD]
    assert "state=moved" in find_problems(world)[0].text


@pytest.mark.parametrize(
    ("expect", "texts"),
    [
        ({"db1": [0, 3, 6]}, []),
        ({"db1": [0, 3, 6], "db3": [2, 5]}, []),
        (
            {"db1": [0, 3]},
            ["shard 6 is on data node db1 ({db1}) and expected elsewhere", "maps to data node db1 ({db1}) shards 0, 3, 6 instead of 0, 3"],
        ),
        ({"db3": [2, 5, 6]}, ["shard 6 is not Ready on data node db3 ({db3}) (6: absent)", "instead of 2, 5, 6"]),
        ({"db3": []}, ["shards 2, 5 are on data node db3 ({db3}) and expected elsewhere", "shards 2, 5 instead of none"]),
    ],
)
def test_differences_from_the_expected_shards_are_reported(world, expect, texts):
    problems = find_problems(world, expect=expect)
    assert len(problems) == len(texts)
    for problem, text in zip(problems, texts):
        assert text.format(**{host: node.name for host, node in world.nodes.items()}) in problem.text


@pytest.mark.parametrize(
    "inject_fault", [lambda w: w.nodes["db2"].stop(), lambda w: w.nodes["db2"].shards.update({1: "Opening"}), lambda w: drop_shards(w, "db2", 1)]
)
def test_problems_of_the_node_to_be_restarted_are_ignored(world, inject_fault):
    world.diagnose.update(unregisteredShards=[1])
    topology = world.topology
    inject_fault(world)
    observation = observe(topology, timeout=1.0)
    assert checks.problems(topology, observation)
    assert checks.problems(topology, observation, without="db2") == []
    assert checks.problems(topology, observation, without="db1")


def test_forgotten_shards_of_the_node_to_be_restarted_are_still_reported(world):
    write_record(world)
    unmap(world, 1)
    drop_shards(world, "db2", 1)
    assert [p.kind for p in find_problems(world, without="db2")] == [checks.FORGOTTEN]
