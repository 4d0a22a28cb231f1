"""Detection of hung members, and of leaders that are cut off."""

from __future__ import annotations

from typing import Any

import pytest

from tests.unit.helpers.keeper_world import leader_watch
from tests.unit.roles.shard_keeper.leader_polls import CURE_RECORD, KEY2, M2_URL, START, new_watch, poll, poll_hung


def test_a_leader_that_misses_two_polls_is_cured(watch: Any) -> None:
    assert poll(watch, 8.5, hangs=True).action == leader_watch.NOTHING
    order = poll(watch, 10, hangs=True)
    assert (order.action, order.target) == (leader_watch.CURE, "m2") and "1.5 s" in order.reason


def test_an_answer_resets_the_count_of_missed_polls(watch: Any) -> None:
    """A slow leader must not be killed, so only two consecutive missed polls count as a hang."""
    for at in range(10, 60, 3):
        assert poll(watch, at, hangs=True).action == leader_watch.NOTHING
        assert poll(watch, at + 1.5).action == leader_watch.NOTHING


def test_a_leader_on_an_overloaded_machine_gets_time_to_load() -> None:
    """Otherwise a leader that loads slowly is killed repeatedly. This happened with 90 processes on two cores."""
    watch = new_watch()
    # A latency of 0.06 s allows 6 s. The allowance shrinks with the latency.
    latency = [0.06, 0.06, 0.06, 0.001, 0.001, 0.001]
    actions = [poll(watch, 10 + 1.5 * number, hangs=True, latency=seconds).action for number, seconds in enumerate(latency)]
    assert actions == [leader_watch.NOTHING] * 4 + [leader_watch.CURE] * 2
    poll(watch, 30)
    assert poll_hung(watch, 40, latency=0.002).action == leader_watch.CURE
    # The allowance is at most 15 s, whatever the latency.
    watch = new_watch()
    assert [poll(watch, at, hangs=True, latency=0.9).action for at in range(10, 26, 3)] == [leader_watch.NOTHING] * 5 + [leader_watch.CURE]
    watch = new_watch()
    unreported_actions = [poll(watch, 10 + number, leader_url="", key=None, latency=0.05).action for number in range(17)]
    assert unreported_actions == [leader_watch.NOTHING] * 16 + [leader_watch.CURE]


def test_a_leader_whose_shard_map_stays_behind_etcd_is_cured() -> None:
    """Such a leader can't open or move any shard. A leader that is only behind briefly, during a write, must not be killed."""
    watch = new_watch()
    actions = [poll(watch, 10 + 0.5 * number, behind=1).action for number in range(12)]
    assert actions == [leader_watch.NOTHING] * 11 + [leader_watch.CURE]
    order = poll(watch, 16, behind=2)
    assert (order.action, order.target) == (leader_watch.CURE, "m2") and "shard map" in order.reason
    watch = new_watch()
    for number in range(40):
        assert poll(watch, 10 + number, behind=number % 4).action == leader_watch.NOTHING


def test_an_unreachable_member_is_not_hung(watch: Any) -> None:
    """A member that is down, or whose etcd doesn't answer, must not be killed."""
    for at in range(10, 60):
        watch.observe(None, gone=at % 2 == 0)
        assert watch.step(START + at, ("m2",)).action == leader_watch.NOTHING


def test_a_failed_poll_neither_confirms_nor_ends_a_hang(watch: Any) -> None:
    """A hung member on an overloaded machine must be cured even if some polls fail. Such a hang lasted 4 minutes in a test."""
    poll(watch, 10, hangs=True)
    watch.observe(None)
    assert watch.step(START + 12, ("m2",)).action == leader_watch.NOTHING
    assert poll(watch, 13, hangs=True).action == leader_watch.CURE


def test_distant_observations_are_not_combined(watch: Any) -> None:
    """An observation from before the host was suspended must not count."""
    poll(watch, 10, hangs=True)
    assert poll(watch, 31, hangs=True).action == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 37, hangs=True, key=None).action == leader_watch.NOTHING


def test_a_hung_former_leader_is_killed_without_a_move() -> None:
    """A former leader that still reports itself as leader breaks every proxy that uses it. It has no leadership to move."""
    order = poll_hung(new_watch(), etcd_leader=2, key=None)
    assert (order.action, order.target) == (leader_watch.CURE, "")


@pytest.mark.parametrize(
    "changes",
    [
        # It forwards to a hung leader and looks just as dead.
        pytest.param({"etcd_leader": 2, "leader_url": M2_URL, "hangs": True}, id="a follower"),
        # It waits for the others to return, and couldn't come back after a kill.
        pytest.param({"leader_url": "", "healthy": False}, id="no quorum"),
    ],
)
def test_a_member_that_only_looks_hung_is_never_cured(watch: Any, changes: dict[str, Any]) -> None:
    for at in range(10, 60):
        assert poll(watch, at, key=None, **changes).action == leader_watch.NOTHING


def test_a_member_is_not_killed_right_after_its_start(watch: Any) -> None:
    poll(watch, 8, hangs=True, key=None)
    watch.observe(None, gone=True)
    assert poll(watch, 9.5, hangs=True).action == poll(watch, 11, hangs=True).action == poll(watch, 12.4, hangs=True).action == leader_watch.NOTHING
    order = poll(watch, 12.6, hangs=True)
    # Counted from the restart, because the earlier hang was in another process.
    assert order.action == leader_watch.CURE and "for 3.1 s" in order.reason


def test_a_hung_member_is_killed_even_without_a_successor() -> None:
    watch = new_watch(others=())
    poll(watch, 8.5, hangs=True)
    order = poll(watch, 10, successors=(), hangs=True)
    assert (order.action, order.target) == (leader_watch.CURE, "")


def test_the_watch_pauses_after_a_cure(watch: Any) -> None:
    """The kill takes a moment to become visible, and one hang must not be cured twice."""
    order = poll_hung(watch)
    watch.done(order, START + 10, "", record=CURE_RECORD)
    assert [poll(watch, at, hangs=True).action for at in (10.5, 12, 14.9)] == [leader_watch.NOTHING] * 3
    assert poll(watch, 15.1, hangs=True).action == leader_watch.CURE
    assert watch.counts["cure_done"] == 1


def test_a_failed_cure_is_retried_at_once(watch: Any) -> None:
    """Otherwise a slow disk, on which the cure can't be recorded, costs the cluster ten seconds."""
    watch.done(poll_hung(watch), START + 10, "nothing within 1 s")
    assert poll(watch, 10.6, hangs=True).action == leader_watch.CURE
    assert watch.counts["cure_failed"] == 1


def test_a_member_that_needs_an_operator_is_polled_less_often(watch: Any) -> None:
    """Connections must not accumulate in a hung member, and its state must be reported."""
    watch.done(poll_hung(watch), START + 10, "", left="cured too often")
    assert (watch.state(START + 10), watch.interval(START + 10)) == (leader_watch.LEFT, leader_watch.PATIENCE)
    assert "cured too often" in watch.describe(START + 10) and watch.counts["cure_done"] == watch.counts["cure_failed"] == 0
    # A few seconds after the interval, because a poll and an attempt take time. The member was never healthy in between.
    assert poll(watch, 14 + leader_watch.PATIENCE, hangs=True).action == leader_watch.CURE and watch.state(START + 14 + leader_watch.PATIENCE) == leader_watch.LEFT
    assert poll(watch, 30).action == leader_watch.NOTHING and (watch.state(START + 30), watch.interval(START + 30)) == (leader_watch.WELL, 0.5)


def test_an_etcd_leader_that_horaemeta_does_not_report_is_cured() -> None:
    """A member that hung while stepping down must not keep etcd's leadership. A normal election must not count as such a hang."""
    for reported in ("", M2_URL):
        watch = new_watch()
        assert [poll(watch, at, leader_url=reported, key=None).action for at in (10, 12, 14, 16, 18, 20)] == [leader_watch.NOTHING] * 6
        order = poll(watch, 20.5, leader_url=reported, key=None)
        assert order.action == leader_watch.CURE and "10.5 s" in order.reason


def poll_cut_off(watch: Any, at: float, **changes: Any) -> Any:
    """Poll m1 while it reports itself as leader and its etcd has lost the other members."""
    return poll(watch, at, **{"etcd_leader": 0, "healthy": False, "key": None, **changes})


def test_a_leader_that_is_cut_off_is_killed(watch: Any) -> None:
    """Otherwise its inspector forgets the nodes that only reach the other members, and stores that when its etcd is back."""
    poll(watch, 9)
    assert [poll_cut_off(watch, at).action for at in (10, 11, 12.9)] == [leader_watch.NOTHING] * 3
    order = poll_cut_off(watch, 13)
    assert (order.action, order.target) == (leader_watch.FENCE, "") and "3.0 s" in order.reason


def test_a_cut_off_leader_is_killed_even_if_etcd_recovers_first(watch: Any) -> None:
    """Such a member was observed to continue as leader for 2 s after etcd had a leader again."""
    poll_cut_off(watch, 10)
    assert poll_cut_off(watch, 12, etcd_leader=2).action == leader_watch.NOTHING
    assert poll_cut_off(watch, 13, etcd_leader=2).action == leader_watch.FENCE


def test_a_move_or_short_quorum_loss_causes_no_kill(watch: Any) -> None:
    # A planned move: the member reports itself as leader for a moment after it has handed over.
    for at in range(10, 20):
        assert poll(watch, at, etcd_leader=2, key=KEY2).action == leader_watch.NOTHING
    # Its etcd leads again.
    poll_cut_off(watch, 30)
    poll_cut_off(watch, 32)
    assert poll(watch, 32.5).action == leader_watch.NOTHING
    assert poll_cut_off(watch, 33).action == leader_watch.NOTHING
    # The member reports another leader, or none.
    poll_cut_off(watch, 35.5)
    assert poll_cut_off(watch, 36.2, leader_url=M2_URL).action == leader_watch.NOTHING
    assert poll_cut_off(watch, 40, leader_url="").action == leader_watch.NOTHING


def test_a_cut_off_leader_is_killed_only_once(watch: Any) -> None:
    """A failed kill request is repeated, but not at every poll."""
    poll_cut_off(watch, 10)
    order = poll_cut_off(watch, 13)
    watch.done(order, START + 13, "no right to write")
    assert poll_cut_off(watch, 13.1).action == leader_watch.NOTHING
    second_order = poll_cut_off(watch, 14)
    assert second_order.action == leader_watch.FENCE
    watch.done(second_order, START + 14, "")
    assert poll_cut_off(watch, 15).action == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll_cut_off(watch, 16).action == leader_watch.NOTHING
    assert (watch.counts["fence_failed"], watch.counts["fence_done"]) == (1, 1)


def test_a_single_member_is_never_cut_off() -> None:
    watch = new_watch(others=())
    assert [poll_cut_off(watch, at).action for at in range(10, 20)] == [leader_watch.NOTHING] * 10
