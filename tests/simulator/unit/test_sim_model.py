from __future__ import annotations

from typing import Dict, Optional, Tuple

from horaemeta.model import EMPTY, PREPARE, STABLE, ClusterInfo, ClusterModel, NodeReport, View

Entries = Tuple[Tuple[int, str], ...]


def cluster(kind: str = "static", state: str = STABLE, entries: Entries = (), nodes: int = 3) -> ClusterModel:
    return ClusterModel(ClusterInfo(0, "c", nodes, 4, kind, 100, 0, 0), View(state, 1, entries))


def heartbeat(model: ClusterModel, name: str, now: float, shards: Optional[Dict[int, str]] = None) -> None:
    model.view = model.register(NodeReport(name, now, shards or {}))


def test_the_empty_state_ends_one_heartbeat_after_the_last_node_registers() -> None:
    model = cluster(state=EMPTY)
    for name in ("a", "b", "c"):
        heartbeat(model, name, 0)
    assert model.view.state == EMPTY
    heartbeat(model, "a", 2)
    assert model.view.state == PREPARE


def test_a_node_that_changed_its_name_counts_twice() -> None:
    model = cluster(state=EMPTY, nodes=2)
    heartbeat(model, "wrong", 0)
    heartbeat(model, "right", 0)
    heartbeat(model, "right", 2)
    assert model.view.state == PREPARE


def test_heartbeats_fill_the_shard_map_in_the_prepare_state() -> None:
    model = cluster(state=PREPARE)
    heartbeat(model, "a", 0, {0: "Ready", 1: "Ready"})
    assert not model.prepared()
    heartbeat(model, "b", 0, {2: "Ready", 3: "Ready"})
    assert model.view.entries == ((0, "a"), (1, "a"), (2, "b"), (3, "b"))
    assert model.prepared()


def test_a_dynamic_shard_map_ignores_heartbeats_with_unchanged_shards() -> None:
    model = cluster("dynamic")
    heartbeat(model, "a", 0, {0: "Ready"})
    model.view = model.without({(0, "a")})
    heartbeat(model, "a", 2, {0: "Ready"})
    assert model.view.entries == ()
    heartbeat(model, "a", 4)
    heartbeat(model, "a", 6, {0: "Ready"})
    assert model.view.entries == ((0, "a"),)


def test_a_shard_reported_by_two_nodes_is_mapped_to_both() -> None:
    model = cluster("dynamic")
    heartbeat(model, "a", 0, {0: "Ready"})
    heartbeat(model, "b", 0, {0: "Ready"})
    assert model.view.entries == ((0, "a"), (0, "b"))


def test_only_nodes_that_sent_a_heartbeat_expire_after_ten_seconds() -> None:
    model = cluster(entries=((0, "a"), (1, "never heard")))
    heartbeat(model, "a", 100)
    assert model.without_expired(109.9) is model.view
    assert model.without_expired(110).entries == ((1, "never heard"),)


def test_an_update_changes_only_topology_type_batch_size_and_modification_time() -> None:
    model = cluster()
    model.update("dynamic", 7, 99)
    assert model.info == ClusterInfo(0, "c", 3, 4, "dynamic", 7, 0, 99)


def test_diagnose_uses_the_last_heartbeat_even_of_expired_nodes() -> None:
    model = cluster(entries=())
    heartbeat(model, "a", 0, {0: "Ready", 1: "Ready", 2: "Ready"})
    assert model.diagnose() == ([3], {})
    heartbeat(model, "b", 500, {3: "Opening"})
    assert model.diagnose() == ([], {3: {"nodeName": "b", "status": "partialOpen"}})


def test_cluster_info_survives_a_json_round_trip() -> None:
    info = cluster().info
    assert ClusterInfo.from_json(info.to_json()) == info
