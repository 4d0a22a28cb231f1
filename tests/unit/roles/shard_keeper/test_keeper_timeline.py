"""Simulated minutes of a static cluster with failing data nodes and a keeper beside each member."""

from __future__ import annotations

import itertools

import pytest

from tests.unit.helpers.keeper_world import NODES, Timeline

OUTAGE_KINDS = ["dead", "hole"]


def gaps(times: list[float]) -> list[float]:
    return [round(after - before, 1) for before, after in zip(times, times[1:])]


@pytest.mark.parametrize("kind", OUTAGE_KINDS)
def test_without_a_keeper_the_shards_are_forgotten(kind: str) -> None:
    """Control for the other tests here: they prove nothing if the simulation is more forgiving than a real cluster."""
    timeline = Timeline(keepers=False)
    timeline.outage("db1", kind, 20, 60)
    assert timeline.run(90).lost == {0, 3}


@pytest.mark.parametrize("kind", OUTAGE_KINDS)
def test_a_silent_node_costs_one_move_and_no_shard(kind: str) -> None:
    """The move must be neither early nor late, and the next leader's keeper must not move the leadership again."""
    timeline = Timeline()
    timeline.outage("db1", kind, 20)
    timeline.run(320)
    assert timeline.lost == set()
    assert len(timeline.moves) == 1 and 22 <= timeline.move_times[0] <= 23.6


@pytest.mark.parametrize("kind", OUTAGE_KINDS)
def test_a_node_that_only_sends_heartbeats_is_protected_when_it_dies(kind: str) -> None:
    """The next leader's keeper must not assume that its leader has had no heartbeat from the node."""
    timeline = Timeline()
    timeline.outage("db1", "mute", 10)
    timeline.outage("db1", kind, 70)
    assert len(timeline.run(69).moves) <= 1
    timeline.run(120)
    assert not timeline.lost
    assert [at for at in timeline.move_times if at > 70]


def test_a_node_that_returns_and_falls_silent_again_is_protected_again() -> None:
    timeline = Timeline()
    for start in (20, 100, 180):
        timeline.outage("db2", "hole", start, start + 40)
    timeline.run(300)
    assert timeline.lost == set() and len(timeline.moves) == 3


@pytest.mark.parametrize(("kind", "seconds"), [("dead", 1.5), ("hole", 1.0)])
def test_a_short_silence_causes_no_move(kind: str, seconds: float) -> None:
    """A quick restart or a lost packet must not cause a move. With `hole`, a poll sent just before the node returns may be lost too."""
    timeline = Timeline()
    for start in range(20, 60, 5):
        timeline.outage("db1", kind, start, start + seconds)
    assert timeline.run(70).moves == []


@pytest.mark.parametrize(("up", "down"), [(1, 3), (3, 3), (6, 4), (4, 12)])
@pytest.mark.parametrize("members", [1, 3])
def test_a_flapping_node_is_protected_with_moves_5_seconds_apart(up: int, down: int, members: int) -> None:
    """Moves need a pause between them, but it must be short enough that no node is lost."""
    timeline = Timeline(members=members)
    for start in range(20, 140, up + down):
        timeline.outage("db1", "hole", start, start + down)
    timeline.run(180)
    assert timeline.lost == set()
    assert timeline.moves and all(gap >= 5 for gap in gaps(timeline.move_times)), timeline.move_times


@pytest.mark.parametrize(("members", "max_moves"), [(1, 0), (3, 2)])
@pytest.mark.parametrize("kind", OUTAGE_KINDS)
def test_repeated_outages_of_4_seconds_cause_at_most_two_moves(kind: str, members: int, max_moves: int) -> None:
    """An election or a restart of the single member for each outage would be 40 in ten minutes, all unnecessary."""
    timeline = Timeline(members=members)
    for start in range(20, 620, 15):
        timeline.outage("db1", kind, start, start + 4)
    timeline.run(640)
    assert timeline.lost == set() and len(timeline.moves) <= max_moves


@pytest.mark.parametrize("seconds_apart", [0, 0.5, 1, 2, 2.5, 3, 3.5, 5, 8, 9.5])
def test_two_nodes_that_fail_within_seconds_lose_no_shard(seconds_apart: float) -> None:
    """The second node may die during the move that the first node caused."""
    timeline = Timeline()
    timeline.outage("db1", "hole", 20)
    timeline.outage("db3", "dead", 20 + seconds_apart)
    timeline.run(200)
    assert timeline.lost == set() and 1 <= len(timeline.moves) <= 2, timeline.move_times


def test_all_nodes_failing_at_once_cost_one_move_and_no_shard() -> None:
    """The keeper must not mistake the silence of all nodes for its own failure."""
    timeline = Timeline()
    for node in NODES:
        timeline.outage(node, "hole", 20)
    assert timeline.run(200).lost == set() and len(timeline.moves) == 1


@pytest.mark.parametrize("handover_tenths", range(0, 20))
def test_a_node_that_dies_just_after_a_handover_is_protected(handover_tenths: int) -> None:
    """A new leader may receive heartbeats before its keeper knows that it leads."""
    for death_tenths, lag in itertools.product((1, 2, 3, 5, 25), (0.1, 0.2, 0.4)):
        timeline = Timeline(lag=lag)
        timeline.at(20 + handover_tenths / 10, lambda: timeline.hand_over("m2"))  # noqa: B023
        timeline.outage("db1", "dead", 20.2 + (handover_tenths + death_tenths) / 10)
        timeline.run(45)
        assert timeline.lost == set() and len(timeline.moves) <= 1, (death_tenths, lag)


@pytest.mark.parametrize("kind", OUTAGE_KINDS)
@pytest.mark.parametrize("delay", [0, 1, 2, 4, 5.5])
def test_losing_the_leader_and_a_data_node_costs_no_shard(kind: str, delay: float) -> None:
    """The next leader's keeper must take over, without passing the leadership back and forth with the remaining member."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.lose_member("m1"))
    timeline.outage("db1", kind, 20 + delay)
    timeline.run(200)
    assert timeline.lost == set() and len(timeline.moves) <= 1


@pytest.mark.parametrize("tenths", range(0, 26, 5))
def test_a_keeper_that_starts_while_a_node_is_dying_protects_it(tenths: int) -> None:
    """A keeper without history must not assume that the node is safe."""
    timeline = Timeline()
    timeline.outage("db1", "hole", 20)
    timeline.at(20 + tenths / 10, lambda: timeline.restart_keepers("m1"))
    assert timeline.run(120).lost == set()


def test_restarting_all_keepers_during_an_outage_costs_one_more_move() -> None:
    """Keepers without history must not pass the leadership from one to the next."""
    timeline = Timeline()
    timeline.outage("db1", "hole", 20)
    timeline.at(60, lambda: timeline.restart_keepers("m1", "m2", "m3"))
    timeline.run(300)
    assert timeline.lost == set() and len(timeline.moves) == 2


def test_a_restart_of_5_seconds_under_the_lock_causes_no_move() -> None:
    timeline = Timeline(locked=True)
    timeline.outage("db1", "dead", 20, 25)
    assert timeline.run(60).moves == []


def test_a_lock_whose_holder_died_does_not_cost_a_shard() -> None:
    """The keeper must keep watching while the lock is held."""
    timeline = Timeline(locked=True)
    timeline.outage("db1", "hole", 20)
    timeline.run(120)
    assert timeline.lost == set() and len(timeline.moves) == 1 and 26 <= timeline.move_times[0] <= 27.1


@pytest.mark.parametrize("kind", OUTAGE_KINDS)
def test_a_single_member_is_restarted_at_most_once_per_silent_node(kind: str) -> None:
    timeline = Timeline(members=1)
    timeline.outage("db1", kind, 20)
    timeline.outage("db2", kind, 27)
    timeline.run(200)
    assert timeline.lost == set() and 1 <= len(timeline.moves) <= 2
