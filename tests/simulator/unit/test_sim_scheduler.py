from __future__ import annotations

from collections import Counter
from typing import Dict, Tuple

from horaemeta.dispatch import BackOff
from horaemeta.model import STABLE, ClusterInfo, ClusterModel, NodeReport, View
from horaemeta.picker import pick
from horaemeta.scheduler import DynamicScheduler, StaticScheduler, Transfer, reopen

NODES = ("a:1", "b:1", "c:1")


def model(kind: str, state: str, entries: Tuple[Tuple[int, str], ...] = (), reports: Dict[str, Dict[int, str]] = {}) -> ClusterModel:  # noqa: B006
    nodes = {name: NodeReport(name, 0, reports.get(name, {})) for name in NODES}
    return ClusterModel(ClusterInfo(0, "c", 3, 8, kind, 100, 0, 0), View(state, 1, entries), nodes)


def test_eight_shards_are_spread_evenly_over_three_nodes() -> None:
    assert sorted(Counter(pick(8, NODES, {}).values()).values()) == [2, 3, 3]


def test_the_plan_does_not_depend_on_the_order_of_nodes() -> None:
    assert pick(8, NODES, {}) == pick(8, tuple(reversed(NODES)), {})


def test_a_fourth_node_gets_a_quarter_and_most_shards_stay() -> None:
    before, after = pick(64, NODES, {}), pick(64, (*NODES, "d:1"), {})
    assert sum(after[s] == "d:1" for s in after) == 16
    assert sum(before[s] != after[s] for s in before) < 32


def test_a_shard_with_an_affinity_has_its_node_to_itself() -> None:
    plan = pick(8, NODES, {0: 0})
    assert [s for s in plan if plan[s] == plan[0]] == [0]


def test_the_static_scheduler_reopens_only_shards_missing_on_live_nodes() -> None:
    entries = ((0, "a:1"), (1, "a:1"), (2, "gone:1"))
    transfers = StaticScheduler().tick(model("static", STABLE, entries, {"a:1": {0: "Ready"}}), 0)
    assert transfers == [Transfer(1, "", "a:1")]


def test_the_static_scheduler_skips_expired_nodes() -> None:
    assert StaticScheduler().tick(model("static", STABLE, ((0, "a:1"),)), 10) == []


def test_the_dynamic_scheduler_moves_misplaced_shards_and_assigns_unmapped_shards() -> None:
    plan = pick(8, NODES, {})
    other = next(n for n in NODES if n != plan[0])
    transfers = DynamicScheduler().tick(model("dynamic", STABLE, ((0, other),)), 0)
    assert transfers[0] == Transfer(0, other, plan[0])
    assert transfers[1:] == [Transfer(s, "", plan[s]) for s in range(1, 8)]


def test_a_shard_stuck_in_opening_is_reopened_on_the_same_node() -> None:
    assert reopen(model("static", STABLE, (), {"b:1": {4: "Opening", 5: "Ready"}}), 0) == [Transfer(4, "", "b:1")]


def test_the_back_off_grows_with_the_downtime_and_resets_on_success() -> None:
    backoff = BackOff()
    backoff.failed("n", 0)
    assert backoff.blocked("n", 0.9) and not backoff.blocked("n", 1.0)
    backoff.failed("n", 30)
    assert backoff.blocked("n", 40), "after 30 s the pauses are longer than 10 s"
    backoff.succeeded("n")
    assert not backoff.blocked("n", 40)
