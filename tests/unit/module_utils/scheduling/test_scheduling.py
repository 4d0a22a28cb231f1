"""Additional clusters and the dynamic scheduler's shard placement. HoraeMeta accepts harmful requests, so the collection refuses them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import cluster_entry, leader, shard_schedule
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.leader import SchedulingRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.shard_schedule import ShardSchedule

from tests.unit.helpers.cluster_world import Reply, World, ok

SECOND_CLUSTER = ClusterEntry("second", 1, 2, "static", 100)


class SchedulerWorld(World):
    """A fake cluster with the scheduler state that the leader keeps in memory."""

    def __init__(self) -> None:
        super().__init__(topology_type="dynamic")
        self.frozen = False
        self.affinities: dict[int, int] = {}

    def answer_more(self, host: str, method: str, path: str, body: Any) -> Reply:
        if path.endswith("/enableSchedule"):
            self.frozen = body["enable"] if method == "PUT" else self.frozen
            return ok(self.frozen)
        if path.endswith("/shardAffinities"):
            if method == "POST":
                self.affinities.update({affinity["shardID"]: affinity["numAllowedOtherShards"] for affinity in body})
            elif method == "DELETE":
                self.affinities = {shard: others for shard, others in self.affinities.items() if shard not in body["shardIDs"]}
            affinities = [{"shardID": shard, "numAllowedOtherShards": others} for shard, others in self.affinities.items()]
            return ok({"rebalanced_scheduler": {"Affinities": affinities}, "reopen_scheduler": {"Affinities": []}})
        return super().answer_more(host, method, path, body)


@pytest.fixture
def world(monkeypatch: pytest.MonkeyPatch) -> Iterator[SchedulerWorld]:
    monkeypatch.setattr(shard_schedule, "SETTLED", 0.2)
    monkeypatch.setattr(shard_schedule, "POLL_INTERVAL", 0.05)
    scheduler = SchedulerWorld()
    yield scheduler
    scheduler.stop()


def schedule(world: World, check_mode: bool = False) -> ShardSchedule:
    return ShardSchedule(world.topology, 5, check_mode)


def test_the_scheduler_is_frozen_and_resumed(world: SchedulerWorld) -> None:
    assert schedule(world, check_mode=True).freeze(True) and not world.frozen
    assert schedule(world).freeze(True) and world.frozen
    assert not schedule(world).freeze(True)
    assert schedule(world).freeze(False) and not world.frozen


def test_freezing_is_refused_right_after_a_leader_change(world: SchedulerWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """The new leader would panic."""
    leaders = iter(["meta1", "meta1", "meta1", *["meta2"] * 9])
    monkeypatch.setattr(leader, "leader_host", lambda *_: next(leaders))
    with pytest.raises(SchedulingRefused, match="from meta1 to meta2"):
        schedule(world).freeze(True)
    assert not world.frozen


def test_a_shard_affinity_is_set_removed_and_validated(world: SchedulerWorld) -> None:
    assert schedule(world).allow_others(3, 0)
    assert not schedule(world).allow_others(3, 0)
    assert world.affinities == {3: 0}
    assert schedule(world).allow_others(3, None)
    assert world.affinities == {}
    with pytest.raises(ValueError, match="between 0 and 7, not 99"):
        schedule(world).allow_others(99, 0)


def test_scheduling_is_refused_for_a_static_cluster(make_world) -> None:
    with pytest.raises(SchedulingRefused, match="static topology"):
        schedule(make_world(topology_type="static"))


class FakeClusterApi:
    """A fake of HoraeMeta's API for cluster entries."""

    def __init__(self, *entries: ClusterEntry) -> None:
        self.entries = list(entries)
        self.batches: list[tuple[str, str, int]] = []

    def clusters(self) -> tuple[ClusterEntry, ...]:
        return tuple(self.entries)

    def create_cluster(self, entry: ClusterEntry) -> None:
        self.entries.append(entry)

    def set_topology_type(self, name: str, topology_type: str, batch_size: int) -> None:
        self.batches.append((name, topology_type, batch_size))


def test_a_cluster_is_created_once_and_only_its_batch_size_changes() -> None:
    meta: Any = FakeClusterApi()
    assert cluster_entry.ensure(meta, SECOND_CLUSTER, check_mode=True) and meta.entries == []
    assert cluster_entry.ensure(meta, SECOND_CLUSTER)
    assert not cluster_entry.ensure(meta, SECOND_CLUSTER)
    assert cluster_entry.ensure(meta, ClusterEntry("second", 1, 2, "static", 200))
    assert meta.batches == [("second", "static", 200)]
    for conflicting in (ClusterEntry("second", 3, 2, "static", 100), ClusterEntry("second", 1, 2, "dynamic", 100)):
        with pytest.raises(SchedulingRefused, match="has 1 nodes, 2 shards and static topology"):
            cluster_entry.ensure(meta, conflicting)
