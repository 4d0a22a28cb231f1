"""Minutes of a static cluster with failing data nodes and a keeper beside each member."""

from __future__ import annotations

import itertools

import pytest

from tests.unit.helpers.keeper_world import NODES, Timeline

KINDS = ["dead", "hole"]


def gaps(times: list[float]) -> list[float]:
    return [round(after - before, 1) for before, after in zip(times, times[1:])]


@pytest.mark.parametrize("kind", KINDS)
def test_without_a_keeper_the_shards_are_forgotten(kind: str) -> None:
    """Breaks when the world on paper is kinder than the real one: then no test here would prove anything."""
    timeline = Timeline(keepers=False)
    timeline.at(20, lambda: timeline.set("db1", kind))
    timeline.at(60, lambda: timeline.set("db1", "up"))
    assert timeline.run(90).lost == {0, 3}


@pytest.mark.parametrize("kind", KINDS)
def test_a_silent_node_costs_one_move_and_no_shard(kind: str) -> None:
    """Breaks when the keeper comes too late or too early, or when the next leader's keeper moves again: the ping-pong."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.set("db1", kind))
    timeline.run(320)
    assert timeline.lost == set()
    assert len(timeline.moves) == 1 and 22 <= timeline.move_times[0] <= 23.6


@pytest.mark.parametrize("kind", ["dead", "hole"])
def test_a_node_that_only_sends_heartbeats_is_protected_when_it_dies(kind: str) -> None:
    """Breaks when the next leader's keeper assumes that its leader has had no heartbeat from the node."""
    timeline = Timeline()
    timeline.at(10, lambda: timeline.set("db1", "mute"))
    timeline.at(70, lambda: timeline.set("db1", kind))
    assert len(timeline.run(69).moves) <= 1
    timeline.run(120)
    assert not timeline.lost
    assert [at for at in timeline.move_times if at > 70]


def test_a_node_that_returns_and_falls_silent_again_is_protected_again() -> None:
    """Breaks when a node counts as safe for longer than its silence lasts."""
    timeline = Timeline()
    for start in (20, 100, 180):
        timeline.at(start, lambda: timeline.set("db2", "hole"))
        timeline.at(start + 40, lambda: timeline.set("db2", "up"))
    timeline.run(300)
    assert timeline.lost == set() and len(timeline.moves) == 3


@pytest.mark.parametrize(("kind", "seconds"), [("dead", 1.5), ("hole", 1.0)])
def test_a_short_silence_is_left_alone(kind: str, seconds: float) -> None:
    """Breaks when a quick restart or a lost packet costs a move. In a hole a question may be lost that was put just before its end."""
    timeline = Timeline()
    for start in range(20, 60, 5):
        timeline.at(start, lambda: timeline.set("db1", kind))
        timeline.at(start + seconds, lambda: timeline.set("db1", "up"))
    assert timeline.run(70).moves == []


@pytest.mark.parametrize(("up", "down"), [(1, 3), (3, 3), (6, 4), (4, 12)])
@pytest.mark.parametrize("members", [1, 3])
def test_a_flapping_node_is_protected_with_at_most_one_move_in_5_seconds(up: int, down: int, members: int) -> None:
    """Breaks when the pause between moves is missing, or when it is so long that a node is lost in it."""
    timeline = Timeline(members=members)
    for start in range(20, 140, up + down):
        timeline.at(start, lambda: timeline.set("db1", "hole"))
        timeline.at(start + down, lambda: timeline.set("db1", "up"))
    timeline.run(180)
    assert timeline.lost == set()
    assert timeline.moves and all(gap >= 5 for gap in gaps(timeline.move_times)), timeline.move_times


@pytest.mark.parametrize(("members", "most"), [(1, 0), (3, 2)])
@pytest.mark.parametrize("kind", KINDS)
def test_a_node_that_is_away_for_4_seconds_again_and_again(kind: str, members: int, most: int) -> None:
    """Breaks when each time costs an election, or a restart of the only member: 40 in ten minutes, and none was needed."""
    timeline = Timeline(members=members)
    for start in range(20, 620, 15):
        timeline.at(start, lambda: timeline.set("db1", kind))
        timeline.at(start + 4, lambda: timeline.set("db1", "up"))
    timeline.run(640)
    assert timeline.lost == set() and len(timeline.moves) <= most


@pytest.mark.parametrize("apart", [0, 0.5, 1, 2, 2.5, 3, 3.5, 5, 8, 9.5])
def test_two_nodes_at_once_and_within_seconds(apart: float) -> None:
    """Breaks when the second one dies unwatched around the move that the first one caused."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.set("db1", "hole"))
    timeline.at(20 + apart, lambda: timeline.set("db3", "dead"))
    timeline.run(200)
    assert timeline.lost == set() and 1 <= len(timeline.moves) <= 2, timeline.move_times


def test_all_nodes_at_once() -> None:
    """Breaks when a keeper takes the loss of everything for its own."""
    timeline = Timeline()
    for node in NODES:
        timeline.at(20, lambda node=node: timeline.set(node, "hole"))  # type: ignore[misc]
    assert timeline.run(200).lost == set() and len(timeline.moves) == 1


@pytest.mark.parametrize("handed_over", range(0, 20))
def test_a_node_that_dies_just_after_a_leader_began_is_protected(handed_over: int) -> None:
    """Breaks when what a new leader heard in its first moments, before its keeper knew that it leads, counts as never heard."""
    for died, lag in itertools.product((1, 2, 3, 5, 25), (0.1, 0.2, 0.4)):
        timeline = Timeline(lag=lag)
        timeline.at(20 + handed_over / 10, lambda: timeline.hand_over("m2"))  # noqa: B023
        timeline.at(20.2 + (handed_over + died) / 10, lambda: timeline.set("db1", "dead"))  # noqa: B023
        timeline.run(45)
        assert timeline.lost == set() and len(timeline.moves) <= 1, (died, lag)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("later", [0, 1, 2, 4, 5.5])
def test_the_leaders_host_lost_together_with_a_data_node(kind: str, later: float) -> None:
    """Breaks when the next leader's keeper doesn't take over, or plays ping-pong with the only member left."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.lose_member("m1"))
    timeline.at(20 + later, lambda: timeline.set("db1", kind))
    timeline.run(200)
    assert timeline.lost == set() and len(timeline.moves) <= 1


@pytest.mark.parametrize("tenths", range(0, 26, 5))
def test_a_keeper_that_starts_while_a_node_is_dying_protects_it(tenths: int) -> None:
    """Breaks when a keeper that doesn't know the past hopes for the best."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.set("db1", "hole"))
    timeline.at(20 + tenths / 10, lambda: timeline.restart_keepers("m1"))
    assert timeline.run(120).lost == set()


def test_keepers_restarted_while_a_node_is_away_cost_one_move_at_most() -> None:
    """Breaks when a keeper without a past moves the leadership to the next one without a past, and so on."""
    timeline = Timeline()
    timeline.at(20, lambda: timeline.set("db1", "hole"))
    timeline.at(60, lambda: timeline.restart_keepers("m1", "m2", "m3"))
    timeline.run(300)
    assert timeline.lost == set() and len(timeline.moves) == 2


def test_while_a_playbook_holds_the_lock_its_own_restarts_are_left_to_it() -> None:
    """Breaks when a planned restart of 5 s costs a move."""
    timeline = Timeline(locked=True)
    timeline.at(20, lambda: timeline.set("db1", "dead"))
    timeline.at(25, lambda: timeline.set("db1", "up"))
    assert timeline.run(60).moves == []


def test_a_lock_whose_holder_died_does_not_cost_a_shard() -> None:
    """Breaks when the keeper sleeps while the lock is held."""
    timeline = Timeline(locked=True)
    timeline.at(20, lambda: timeline.set("db1", "hole"))
    timeline.run(120)
    assert timeline.lost == set() and len(timeline.moves) == 1 and 26 <= timeline.move_times[0] <= 27.1


@pytest.mark.parametrize("kind", KINDS)
def test_the_only_member_is_restarted_once_for_a_silent_node(kind: str) -> None:
    """Breaks when a single member isn't restarted, or is restarted for as long as the node is away."""
    timeline = Timeline(members=1)
    timeline.at(20, lambda: timeline.set("db1", kind))
    timeline.at(27, lambda: timeline.set("db2", kind))
    timeline.run(200)
    assert timeline.lost == set() and 1 <= len(timeline.moves) <= 2
