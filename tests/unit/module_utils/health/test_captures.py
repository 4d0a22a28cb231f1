"""The health checks, run on captured responses of the real daemons, which the fake cluster serves."""

from __future__ import annotations

import json
import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe

CAPTURES = pathlib.Path(__file__).resolve().parents[3] / "captures"
SHARDS = {"db1": (1, 2, 7), "db2": (0, 4), "db3": (3, 5, 6)}


def captured_body(daemons, case):
    exchanges = json.loads((CAPTURES / ("%s-2.1.0.json" % daemons)).read_text())
    return next(exchange["body"] for exchange in exchanges if exchange["case"] == case)


@pytest.fixture
def dynamic_world(make_world):
    """The healthy cluster of the captures, with the fake cluster's nodes in place of .31 to .33."""
    world = make_world(topology_type="dynamic")
    for host, shards in SHARDS.items():
        world.nodes[host].shards = dict.fromkeys(shards, "Ready")

    def answer(path, case):
        body = json.dumps(captured_body("dynamic", case))
        for number, node in enumerate(world.nodes.values(), 1):
            body = body.replace("172.29.0.3%d:8831" % number, node.name)
        world.broken[path] = (200, json.loads(body))

    world.serve_shard_map = lambda case: answer("/api/v1/getNodeShards", case)
    world.serve_diagnosis = lambda case: answer("/debug/diagnose/defaultCluster/shards", case)
    world.serve_shard_map("node shards, all well")
    world.serve_diagnosis("diagnose, all well")
    return world


def problem_texts(world):
    return [problem.text for problem in checks.problems(world.topology, observe(world.topology))]


def test_a_healthy_cluster_has_no_problems(dynamic_world):
    assert problem_texts(dynamic_world) == []


def test_a_lost_shard_map_is_reported_although_all_nodes_serve(dynamic_world):
    """Diagnosis and nodes report no problem, although every table is unreachable."""
    dynamic_world.serve_shard_map("node shards, mapping lost while all nodes serve")
    dynamic_world.serve_diagnosis("diagnose, mapping lost while all nodes serve")
    texts = problem_texts(dynamic_world)
    assert len(texts) == 3
    assert "shards 1, 2, 7 are mapped to no data node, although data node db1" in texts[1]


def test_shards_without_a_data_node_are_reported(dynamic_world):
    dynamic_world.serve_shard_map("node shards, three shards have no node")
    dynamic_world.serve_diagnosis("diagnose, a node just came back and its shards are not open yet")
    dynamic_world.nodes["db3"].shards = {entry["id"]: entry["status"] for entry in captured_body("dynamic", "db shards, opening")}
    texts = problem_texts(dynamic_world)
    assert any(text.startswith("shards 3, 6 are mapped to no data node") for text in texts)
    assert any(text.startswith("shard 5 is mapped to no data node, although data node db3") for text in texts)


def test_shards_that_cannot_be_opened_are_reported(dynamic_world):
    dynamic_world.serve_diagnosis("diagnose, shards that cannot be opened (local storage under dynamic)")
    dynamic_world.nodes["db2"].shards = {entry["id"]: entry["status"] for entry in captured_body("dynamic", "db shards, one that cannot be opened")}
    texts = problem_texts(dynamic_world)
    assert "shards 0, 4 are Opening on data node db2 (%s), not Ready" % dynamic_world.nodes["db2"].name in texts
    assert "shards 5, 6 are partialOpen on 172.29.0.41:8831, according to HoraeMeta" in texts


def test_shards_mapped_to_a_dead_node_are_reported(dynamic_world):
    dynamic_world.nodes["db3"].stop()
    texts = problem_texts(dynamic_world)
    assert "shards 3, 5, 6 are mapped to data node db3 (%s), which doesn't answer" % dynamic_world.nodes["db3"].name in texts


@pytest.mark.parametrize("path", ["/debug/leader", "/api/v1/clusters"])
def test_captured_responses_of_a_static_cluster_are_parsed_without_errors(world, path):
    world.broken[path] = (200, captured_body("horaemeta", path.rsplit("/", 1)[-1]))
    observation = observe(world.topology)
    assert not [error for member in observation.members for error in member.errors]
    if path == "/api/v1/clusters":
        assert observation.cluster.entry.batch_size == 4294967295
