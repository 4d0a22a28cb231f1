"""Planning a repair: a forgotten shard returns to the node that has its data, or the repair is refused."""

from __future__ import annotations

import threading
from collections.abc import Callable

import pytest
from ansible_collections.horaedb.cluster.plugins.filter.cluster import FilterModule
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import NotRestored, Repair

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.module_utils.repair.repair_helpers import DB1_SHARDS, KEY, plan, restore


def test_a_healthy_cluster_needs_no_repair(world: RepairWorld) -> None:
    """site.yml requests a plan in every run."""
    planned = plan(world)
    assert not planned.pending and planned.refusals == () and len(planned.lines(world.topology)) == 1


def test_forgotten_shards_are_planned_for_their_recorded_node(world: RepairWorld) -> None:
    world.forget("db1")
    planned = plan(world)
    assert (planned.lost, planned.refusals) == (DB1_SHARDS, ())
    assert planned.kept == {"db1": (), "db2": (1, 4, 7), "db3": (2, 5)}
    assert "shards 0, 3, 6 are forgotten" in planned.lines(world.topology)[0]


def test_lost_shards_are_found_although_the_diagnosis_is_empty(world: RepairWorld) -> None:
    """/debug/diagnose reports nothing here, although all shards are lost."""
    world.forget("db1", "db2", "db3", serving=True)
    assert len(plan(world).lost) == 8


def remap_shard(world: RepairWorld, shard: int, name: str) -> None:
    world.view = [(s, name if s == shard else n) for s, n in world.view]


REFUSAL_CASES: dict[str, tuple[Callable[[RepairWorld], object], list[str]]] = {
    "no member can take over": (lambda w: [setattr(w.members[m], "applied", 10) for m in ("meta2", "meta3")], ["no other member", "behind the leader"]),
    "no member answers": (lambda w: [m.stop() for m in w.members.values()], ["no leader", "meta1"]),
    "no such cluster": (lambda w: w.clusters.clear(), ["HoraeMeta has no cluster defaultCluster"]),
    "the shard map can't be read": (lambda w: w.broken.update({"/api/v1/getNodeShards": (500, {})}), ["getNodeShards"]),
    "no record": (lambda w: w.delete_record(), ["record", "doesn't exist", "-e horaedb_assignment_file"]),
    "a record that can't be read": (lambda w: w.kv.update({KEY: ("{", 7)}), ["record", "can't be read"]),
    "the record lacks a lost shard": (
        lambda w: w.write_record(shards={s: n for s, n in w.home.items() if s != 3}),
        ["shard 3 is mapped to no data node", "doesn't contain it"],
    ),
    "the owner is down": (lambda w: w.nodes["db1"].stop(), ["data node db1", "doesn't answer", "HoraeDB on db1 first"]),
    "the owner's gRPC port is closed": (lambda w: w.nodes["db1"].grpc.close(), ["db1", "isn't serving"]),
    "the owner reports invalid shards": (
        lambda w: setattr(w.nodes["db1"], "shards", {0: "x", "y": "z"}),
        ["data node db1", "doesn't report its shards"],
    ),
    "the owner isn't in the inventory": (
        lambda w: w.write_record(shards={**w.home, 0: "192.0.2.99:8831"}),
        ["192.0.2.99:8831", "group horaedb"],
    ),
    "another shard is mapped elsewhere": (
        lambda w: remap_shard(w, 1, w.nodes["db3"].name),
        ["shard 1 is mapped to db3", "record has db2", KEY, "nodeShards", "restart HoraeDB there"],
    ),
    "another shard is mapped twice": (lambda w: w.view.append((1, w.nodes["db3"].name)), ["shard 1 is mapped 2 times"]),
    "another node serves a lost shard": (
        lambda w: w.nodes["db2"].shards.update({0: "Ready"}),
        ["data node db2", "serves shard 0", "restart HoraeDB on db2"],
    ),
    "dynamic without a record": (
        lambda w: (w.entry.update(TopologyType="dynamic"), w.delete_record()),
        ["dynamic, the inventory has static", "horaemeta_topology_type"],
    ),
    "dynamic in the record too": (
        lambda w: (w.entry.update(TopologyType="dynamic"), w.write_record(topology_type="dynamic")),
        ["dynamic, the inventory has static"],
    ),
}


@pytest.mark.parametrize("name", REFUSAL_CASES)
def test_an_unsafe_repair_is_refused_and_changes_nothing(world: RepairWorld, name: str) -> None:
    """Every refusal must come before the shard map is written."""
    arrange, fragments = REFUSAL_CASES[name]
    world.forget("db1")
    arrange(world)
    refusals = " ".join(plan(world).refusals)
    assert [fragment for fragment in fragments if fragment not in refusals] == []
    with pytest.raises(NotRestored) as refused:
        restore(world)
    assert [fragment for fragment in fragments if fragment not in str(refused.value)] == []
    assert world.stored.version == 2 and world.moves == world.transfers == []


def test_a_missing_successor_causes_no_refusal_if_no_shard_is_lost(world: RepairWorld) -> None:
    """A repair with nothing to do must not fail for other problems. The health check after it reports them."""
    world.members["meta2"].learner = world.members["meta3"].learner = True
    assert plan(world).refusals == ()


def test_planning_waits_until_the_leader_has_loaded_its_clusters(world: RepairWorld) -> None:
    """A leader lists no clusters until it has loaded them, for example after the reboot of the only member's host."""
    clusters = list(world.clusters)
    world.clusters.clear()
    timer = threading.Timer(0.5, lambda: world.clusters.extend(clusters))
    timer.start()
    _observation, planned = Repair(world.topology, request_timeout=1.0).plan()
    timer.join()
    assert planned.refusals == () and not planned.pending and "db1" in planned.kept


def test_a_repair_is_planned_on_one_host_and_only_if_needed() -> None:
    """A run without forgotten shards skips the repair. horaedb_repair: false disables it, except in repair.yml."""
    repair_hosts = FilterModule().filters()["repair_hosts"]
    hosts = ["meta1", "meta2", "db1", "db2"]
    lost = {host: {"preflight_result": {"topology": {"x": 1}, "lost": [0]}} for host in hosts[1:]}
    healthy = {host: {"preflight_result": {"topology": {"x": 1}, "lost": []}} for host in hosts[1:]}
    disabled = {host: {**values, "horaedb_repair": "false"} for host, values in lost.items()}
    assert [repair_hosts(hosts, hostvars) for hostvars in ({}, healthy, lost, disabled)] == [[], [], ["meta2"], []]
    # If the cluster is down, it isn't known yet whether shards are lost.
    down = {"meta2": {"preflight_result": {"lost": [], "lives": False, "topology": {"topology_type": "static"}}}, "db1": {"preflight_result": {"lost": []}}}
    fresh, with_data = ({**down, "db1": {**down["db1"], "preflight_host": {"state": {"node_holds": has_data}}}} for has_data in (False, True))
    assert [repair_hosts(["meta2", "db1"], hostvars) for hostvars in (fresh, with_data)] == [[], ["meta2"]]
    assert repair_hosts(hosts, healthy, True) == repair_hosts(hosts, disabled, "true") == ["meta2"]
