"""Detection of hung members and stale leader keys, with a fake clock, and a simulated cluster whose elections hang at random."""

from __future__ import annotations

import random
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import ELECTION
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import hung_member
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.helpers.keeper_world import decisions, leader_watch, own, settings

T = 1000.0
M1, M2 = "http://192.0.2.11:2379", "http://192.0.2.12:2379"
KEY1, KEY2 = decisions.LeaderKey(1, 71), decisions.LeaderKey(2, 72)
RECORD = ("key", cures.Cured("m1", "then", "why"))


def new_watch(**changes: Any) -> Any:
    return leader_watch.LeaderWatch(settings(**changes), T)


def poll(watch: Any, at: float, fit: tuple[str, ...] = ("m2", "m3"), **changes: Any) -> Any:
    """Observe m1 at T + at and return the order. Apart from `changes`, m1 is a healthy leader."""
    watch.observe(own(T + at, **{"key": KEY1, **changes}))
    return watch.step(T + at, fit)


def hung(watch: Any, at: float = 10.0, **changes: Any) -> Any:
    """Poll twice without an answer and return the second order."""
    poll(watch, at - 1.5, hangs=True, **changes)
    return poll(watch, at, hangs=True, **changes)


# ---- Hung


def test_a_leader_that_misses_two_polls_is_cured() -> None:
    watch = new_watch()
    assert poll(watch, 8.5, hangs=True).do == leader_watch.NOTHING
    order = poll(watch, 10, hangs=True)
    assert (order.do, order.target) == (leader_watch.CURE, "m2") and "1.5 s" in order.why


def test_an_answer_resets_the_count_of_missed_polls() -> None:
    """A slow leader must not be killed, so only two consecutive missed polls count as a hang."""
    watch = new_watch()
    for at in range(10, 60, 3):
        assert poll(watch, at, hangs=True).do == leader_watch.NOTHING
        assert poll(watch, at + 1.5).do == leader_watch.NOTHING


def test_a_leader_on_an_overloaded_machine_gets_time_to_load() -> None:
    """Otherwise a leader that loads slowly is killed repeatedly. This happened with 90 processes on two cores."""
    watch = new_watch()
    # A latency of 0.06 s allows 6 s. The allowance shrinks with the latency.
    latency = [0.06, 0.06, 0.06, 0.001, 0.001, 0.001]
    actions = [poll(watch, 10 + 1.5 * number, hangs=True, latency=slow).do for number, slow in enumerate(latency)]
    assert actions == [leader_watch.NOTHING] * 4 + [leader_watch.CURE] * 2
    poll(watch, 30)
    assert hung(watch, 40, latency=0.002).do == leader_watch.CURE
    # The allowance is at most 15 s, whatever the latency.
    watch = new_watch()
    assert [poll(watch, at, hangs=True, latency=0.9).do for at in range(10, 26, 3)] == [leader_watch.NOTHING] * 5 + [leader_watch.CURE]
    watch = new_watch()
    unreported_actions = [poll(watch, 10 + number, leader_url="", key=None, latency=0.05).do for number in range(17)]
    assert unreported_actions == [leader_watch.NOTHING] * 16 + [leader_watch.CURE]


def test_a_leader_whose_shard_map_stays_behind_etcd_is_cured() -> None:
    """Such a leader can't open or move any shard. A leader that is only behind briefly, during a write, must not be killed."""
    watch = new_watch()
    actions = [poll(watch, 10 + 0.5 * number, behind=1).do for number in range(12)]
    assert actions == [leader_watch.NOTHING] * 11 + [leader_watch.CURE]
    order = poll(watch, 16, behind=2)
    assert (order.do, order.target) == (leader_watch.CURE, "m2") and "shard map" in order.why
    watch = new_watch()
    for number in range(40):
        assert poll(watch, 10 + number, behind=number % 4).do == leader_watch.NOTHING


def test_an_unreachable_member_is_not_hung() -> None:
    """A member that is down, or whose etcd doesn't answer, must not be killed."""
    watch = new_watch()
    for at in range(10, 60):
        watch.observe(None, gone=at % 2 == 0)
        assert watch.step(T + at, ("m2",)).do == leader_watch.NOTHING


def test_a_failed_poll_neither_confirms_nor_ends_a_hang() -> None:
    """A hung member on an overloaded machine must be cured even if some polls fail. Such a hang lasted 4 minutes in a test."""
    watch = new_watch()
    poll(watch, 10, hangs=True)
    watch.observe(None)
    assert watch.step(T + 12, ("m2",)).do == leader_watch.NOTHING
    assert poll(watch, 13, hangs=True).do == leader_watch.CURE


def test_distant_observations_are_not_combined() -> None:
    """An observation from before the host was suspended must not count."""
    watch = new_watch()
    poll(watch, 10, hangs=True)
    assert poll(watch, 31, hangs=True).do == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 37, hangs=True, key=None).do == leader_watch.NOTHING


def test_a_hung_former_leader_is_killed_without_a_move() -> None:
    """A former leader that still reports itself as leader breaks every proxy that uses it. It has no leadership to move."""
    order = hung(new_watch(), etcd_leader=2, key=None)
    assert (order.do, order.target) == (leader_watch.CURE, "")


def test_a_follower_is_never_cured() -> None:
    """A member that forwards to a hung leader looks just as dead, but must not be killed."""
    watch = new_watch()
    for at in range(10, 60):
        assert poll(watch, at, etcd_leader=2, leader_url=M2, hangs=True, key=None).do == leader_watch.NOTHING


def test_a_member_is_not_killed_right_after_its_start() -> None:
    watch = new_watch()
    poll(watch, 8, hangs=True, key=None)
    watch.observe(None, gone=True)
    assert poll(watch, 9.5, hangs=True).do == poll(watch, 11, hangs=True).do == poll(watch, 12.4, hangs=True).do == leader_watch.NOTHING
    order = poll(watch, 12.6, hangs=True)
    # Counted from the restart, because the earlier hang was in another process.
    assert order.do == leader_watch.CURE and "for 3.1 s" in order.why


def test_a_hung_member_is_killed_even_without_a_successor() -> None:
    watch = new_watch(others=())
    poll(watch, 8.5, hangs=True)
    order = poll(watch, 10, fit=(), hangs=True)
    assert (order.do, order.target) == (leader_watch.CURE, "")


def test_the_watch_pauses_after_a_cure() -> None:
    """The kill takes a moment to become visible, and one hang must not be cured twice."""
    watch = new_watch()
    order = hung(watch)
    watch.done(order, T + 10, "", record=RECORD)
    assert [poll(watch, at, hangs=True).do for at in (10.5, 12, 14.9)] == [leader_watch.NOTHING] * 3
    assert poll(watch, 15.1, hangs=True).do == leader_watch.CURE
    assert watch.counts["cure_done"] == 1


def test_a_failed_cure_is_retried_at_once() -> None:
    """Otherwise a slow disk, on which the cure can't be recorded, costs the cluster ten seconds."""
    watch = new_watch()
    watch.done(hung(watch), T + 10, "nothing within 1 s")
    assert poll(watch, 10.6, hangs=True).do == leader_watch.CURE
    assert watch.counts["cure_failed"] == 1


def test_a_member_that_needs_an_operator_is_polled_less_often() -> None:
    """Connections must not accumulate in a hung member, and its state must be reported."""
    watch = new_watch()
    watch.done(hung(watch), T + 10, "", left="cured too often")
    assert (watch.state(T + 10), watch.interval(T + 10)) == (leader_watch.LEFT, leader_watch.PATIENCE)
    assert "cured too often" in watch.describe(T + 10) and watch.counts["cure_done"] == watch.counts["cure_failed"] == 0
    # A few seconds after the interval, because a poll and an attempt take time. The member was never healthy in between.
    assert poll(watch, 14 + leader_watch.PATIENCE, hangs=True).do == leader_watch.CURE and watch.state(T + 14 + leader_watch.PATIENCE) == leader_watch.LEFT
    assert poll(watch, 30).do == leader_watch.NOTHING and (watch.state(T + 30), watch.interval(T + 30)) == (leader_watch.WELL, 0.5)


def test_an_etcd_leader_that_horaemeta_does_not_report_is_cured() -> None:
    """A member that hung while stepping down must not keep etcd's leadership. A normal election must not count as such a hang."""
    for reported in ("", M2):
        watch = new_watch()
        assert [poll(watch, at, leader_url=reported, key=None).do for at in (10, 12, 14, 16, 18, 20)] == [leader_watch.NOTHING] * 6
        order = poll(watch, 20.5, leader_url=reported, key=None)
        assert order.do == leader_watch.CURE and "10.5 s" in order.why


def test_no_quorum_is_not_a_hang() -> None:
    """A member that waits for the others to return must not be killed, because it couldn't come back."""
    watch = new_watch()
    for at in range(10, 60):
        assert poll(watch, at, leader_url="", healthy=False, key=None).do == leader_watch.NOTHING


# ---- Cut off


def alone(watch: Any, at: float, **changes: Any) -> Any:
    """Poll m1 while it reports itself as leader and its etcd has lost the other members."""
    return poll(watch, at, **{"etcd_leader": 0, "healthy": False, "key": None, **changes})


def test_a_leader_that_is_cut_off_is_killed() -> None:
    """Otherwise its inspector forgets the nodes that only reach the other members, and stores that when its etcd is back."""
    watch = new_watch()
    poll(watch, 9)
    assert [alone(watch, at).do for at in (10, 11, 12.9)] == [leader_watch.NOTHING] * 3
    order = alone(watch, 13)
    assert (order.do, order.target) == (leader_watch.FENCE, "") and "3.0 s" in order.why


def test_a_cut_off_leader_is_killed_even_if_etcd_recovers_first() -> None:
    """Such a member was observed to continue as leader for 2 s after etcd had a leader again."""
    watch = new_watch()
    alone(watch, 10)
    assert alone(watch, 12, etcd_leader=2).do == leader_watch.NOTHING
    assert alone(watch, 13, etcd_leader=2).do == leader_watch.FENCE


def test_a_move_or_short_quorum_loss_causes_no_kill() -> None:
    watch = new_watch()
    # A planned move: the member reports itself as leader for a moment after it has handed over.
    for at in range(10, 20):
        assert poll(watch, at, etcd_leader=2, key=KEY2).do == leader_watch.NOTHING
    # Its etcd leads again.
    alone(watch, 30)
    alone(watch, 32)
    assert poll(watch, 32.5).do == leader_watch.NOTHING
    assert alone(watch, 33).do == leader_watch.NOTHING
    # The member reports another leader, or none.
    alone(watch, 35.5)
    assert alone(watch, 36.2, leader_url=M2).do == leader_watch.NOTHING
    assert alone(watch, 40, leader_url="").do == leader_watch.NOTHING


def test_a_cut_off_leader_is_killed_only_once() -> None:
    """A failed kill request is repeated, but not at every poll."""
    watch = new_watch()
    alone(watch, 10)
    order = alone(watch, 13)
    watch.done(order, T + 13, "no right to write")
    assert alone(watch, 13.1).do == leader_watch.NOTHING
    again = alone(watch, 14)
    assert again.do == leader_watch.FENCE
    watch.done(again, T + 14, "")
    assert alone(watch, 15).do == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert alone(watch, 16).do == leader_watch.NOTHING
    assert (watch.counts["fence_failed"], watch.counts["fence_done"]) == (1, 1)


def test_a_single_member_is_never_cut_off() -> None:
    watch = new_watch(others=())
    assert [alone(watch, at).do for at in range(10, 20)] == [leader_watch.NOTHING] * 10


# ---- The leader key


def test_a_stale_leader_key_is_revoked_at_the_second_poll() -> None:
    """Members must not wait for the lease of a dead leader. The first poll leaves time for a planned move, in which the old leader deletes the key."""
    watch = new_watch()
    assert poll(watch, 10, leader_url=M2, key=KEY2).do == leader_watch.NOTHING
    order = poll(watch, 10.5, leader_url=M2, key=KEY2)
    assert (order.do, order.lease) == (leader_watch.REVOKE, 72)


@pytest.mark.parametrize(
    "then",
    [{"key": decisions.LeaderKey(2, 99)}, {"term": 3}, {"key": decisions.LeaderKey(3, 72)}],
    ids=["another lease", "another term", "another member"],
)
def test_a_revoke_needs_two_polls_with_the_same_key_and_term(then: dict[str, Any]) -> None:
    """An observation from one election must not be used in the next."""
    watch = new_watch()
    poll(watch, 10, leader_url=M2, key=KEY2)
    assert poll(watch, 10.5, **{"leader_url": M2, "key": KEY2, **then}).do == leader_watch.NOTHING


@pytest.mark.parametrize("changes", [{"etcd_leader": 2}, {"healthy": False}], ids=["doesn't lead", "no quorum"])
def test_only_a_healthy_etcd_leader_revokes_a_key(changes: dict[str, Any]) -> None:
    """Two keepers must not both act, and a keeper must not act on what it observed before it was cut off."""
    watch = new_watch()
    for at in range(10, 30):
        assert poll(watch, at, leader_url=M2, key=KEY2, **changes).do == leader_watch.NOTHING


def test_a_members_key_from_before_its_restart_is_revoked() -> None:
    """Otherwise a member that was killed and leads again waits for the lease of its previous process."""
    watch = new_watch()
    assert poll(watch, 10).do == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 13).do == leader_watch.REVOKE
    assert poll(watch, 13.5, key=decisions.LeaderKey(1, 88)).do == leader_watch.NOTHING


def test_a_member_that_did_not_answer_keeps_its_key() -> None:
    """A slow answer must not be mistaken for a restart, or the key of a running leader would be revoked."""
    watch = new_watch()
    poll(watch, 10)
    watch.observe(None)
    assert poll(watch, 13).do == leader_watch.NOTHING


def test_a_leader_waiting_for_a_stale_key_is_not_killed() -> None:
    watch = new_watch()
    for at in range(10, 40):
        order = poll(watch, at, leader_url=M2, key=KEY2)
        assert order.do != leader_watch.CURE
        if order.do == leader_watch.REVOKE:
            watch.done(order, T + at, "timed out")
    assert 5 <= watch.counts["revoke_failed"] <= 7


# ---- Records


def test_the_duration_of_a_cure_is_recorded() -> None:
    watch = new_watch()
    watch.done(hung(watch), T + 10.2, "", record=RECORD)
    watch.observe(None, gone=True)
    assert watch.step(T + 11, ()).do == leader_watch.NOTHING
    order = poll(watch, 14, etcd_leader=2, leader_url=M2, key=None)
    assert order.do == leader_watch.RECORD and watch.cured(T + 14) == ("key", cures.Cured("m1", "then", "why", 5.5))
    watch.done(order, T + 14, "")
    assert poll(watch, 15, etcd_leader=2, leader_url=M2, key=None).do == leader_watch.NOTHING


EXHAUSTED = [
    ("three in a row", [("m1", 1), ("m1", 2), ("m1", 3)], True),
    ("two", [("m1", 1), ("m1", 2)], False),
    ("another one in between", [("m1", 1), ("m1", 2), ("m2", 3), ("m1", 4)], False),
    ("three since another one", [("m2", 1), ("m1", 2), ("m1", 3), ("m1", 4)], True),
    ("another one's", [("m2", 1), ("m2", 2), ("m2", 3)], False),
    ("long ago", [("m1", -601_000), ("m1", 2), ("m1", 3)], False),
    # The records come from two hosts with different clocks, so the order in etcd counts.
    ("a clock that is ahead", [("m1", 1), ("m1", 2), ("m2", 9_000_000), ("m1", 3)], False),
    ("a clock that was set back", [("m1", 3_600_001), ("m1", 3_600_002), ("m1", 3_600_003)], False),
    ("a clock that is a minute behind", [("m1", 60_001), ("m1", 60_002), ("m1", 60_003)], True),
]


@pytest.mark.parametrize(("history", "expected"), [case[1:] for case in EXHAUSTED], ids=[case[0] for case in EXHAUSTED])
def test_only_recent_consecutive_cures_of_a_member_are_counted(history: list[tuple[str, int]], expected: bool) -> None:
    """A member that hangs at each start must not be killed endlessly, but an outage of several members must not be given up too soon."""
    now = hung_member.now_ms()
    assert (cures.count_recent([cures.key("c", now + at, member) for member, at in history], "m1") >= 3) is expected


def test_only_cures_since_the_last_healthy_leadership_count() -> None:
    """Three unlucky elections in a busy cluster must not be mistaken for a member that hangs at each start."""
    keys = [cures.key("c", hung_member.now_ms() - age * 1000, "m1") for age in (700, 90, 60, 30)]
    assert [cures.count_recent(keys, "m1", led) for led in (900, 110, 80, 10)] == [3, 3, 2, 0]


def test_a_cure_has_the_time_since_the_last_healthy_leadership() -> None:
    """A member that hangs, follows, has no quorum or is behind its etcd is not a healthy leader."""
    watch = new_watch()
    assert hung(watch, 2).led >= cures.PERIOD
    poll(watch, 20)
    for at, reported in ((21, {"etcd_leader": 2, "leader_url": M2}), (22, {"healthy": False}), (23, {"behind": 1}), (24, {"leader_url": M2})):
        poll(watch, at, **reported)
    assert hung(watch, 30).led == 10


# ---- Arbitrary observations

LOOKS = st.lists(
    st.tuples(
        st.sampled_from([0.5, 1.5, 3.0]),
        st.one_of(
            st.none(),
            st.just("gone"),
            st.fixed_dictionaries(
                {
                    "etcd_leader": st.sampled_from([1, 1, 2, 0]),
                    "leader_url": st.sampled_from([M1, M1, M2, ""]),
                    "healthy": st.sampled_from([True, True, False]),
                    "hangs": st.booleans(),
                    "key": st.sampled_from([None, KEY1, KEY1, KEY2, decisions.LeaderKey(2, 73)]),
                    "term": st.sampled_from([2, 2, 3]),
                }
            ),
        ),
    ),
    max_size=60,
)


@given(LOOKS)
def test_every_action_meets_its_conditions(looks: list[tuple[float, Any]]) -> None:
    """No sequence of observations may kill a member that isn't hung, or revoke the key of a working leader."""
    watch, now, acted, gone = new_watch(), T, T - 100.0, T - 100.0
    history: list[tuple[float, Any]] = []
    for pause, reported in looks:
        now += pause
        answer = own(now, **reported) if isinstance(reported, dict) else None
        watch.observe(answer, gone=reported == "gone")
        gone = now if reported == "gone" else gone
        history.append((now, answer))
        order = watch.step(now, ("m2",))
        if order.do == leader_watch.CURE:
            assert answer is not None and now - acted >= leader_watch.AGAIN and now - gone >= leader_watch.YOUNG
            last = [state for _at, state in history if state is not None][-2:]
            hangs = len(last) == 2 and all(state.leader_url == M1 and state.hangs for state in last) and last[1].at - last[0].at <= leader_watch.TOGETHER
            recent = [state for at, state in history if now - at <= ELECTION and state is not None]
            unnamed = all(state.etcd_leader == 1 and state.healthy and state.leader_url != M1 for state in recent)
            assert hangs or (unnamed and now - history[0][0] > ELECTION)
            acted = now
            watch.done(order, now, "", record=RECORD)
        elif order.do == leader_watch.REVOKE:
            assert answer is not None and answer.etcd_leader == 1 and answer.healthy and answer.key.lease == order.lease
            if answer.key.member != 1:
                before = history[-2][1] if len(history) > 1 else None
                assert before is not None and (before.key, before.term, before.etcd_leader) == (answer.key, answer.term, 1)
            else:
                assert any(at == gone for at, _state in history)
            watch.done(order, now, "")
        elif order.do == leader_watch.RECORD:
            watch.done(order, now, "")


# ---- A cluster


class Cluster:
    """Three members, each with a watch. A new leader hangs by chance, and then blocks only its followers."""

    def __init__(self, seed: int, chance: float, revokes: bool = True) -> None:
        self.random, self.chance, self.revokes = random.Random(seed), chance, revokes
        self.now, self.lease = T, 100
        self.etcd, self.term = 1, 2
        self.names: dict[int, int] = dict.fromkeys((1, 2, 3), 1)
        self.hung: set[int] = set()
        self.down: dict[int, float] = {}
        self.key: Any = decisions.LeaderKey(1, self.lease)
        # The key of a dead process stays until its lease expires, even if the same member leads again.
        self.orphan, self.expires = False, 0.0
        self.kills: list[tuple[float, int]] = []
        self.watches = {n: leader_watch.LeaderWatch(settings("m%d" % n), self.now) for n in (1, 2, 3)}
        self.next = {n: self.now + 0.16 * n for n in (1, 2, 3)}
        self.elect_at = 0.0

    def elect(self, winner: int) -> None:
        if self.served:
            self.key = None  # A healthy leader deletes its key.
        self.etcd, self.term, self.expires = winner, self.term + 1, self.now + 10

    def horaemeta(self) -> None:
        if self.key is not None and (self.orphan or self.key.member in self.hung) and self.now >= self.expires:
            self.key = None
        if self.key is None and self.etcd and self.etcd not in self.hung and self.etcd not in self.down:
            self.lease += 1
            self.key, self.orphan, self.expires = decisions.LeaderKey(self.etcd, self.lease), False, self.now + 10
            for n in (1, 2, 3):
                if n not in self.hung and n not in self.down:
                    self.names[n] = self.etcd
            if self.random.random() < self.chance:
                self.hung.add(self.etcd)

    def kill(self, n: int) -> None:
        self.kills.append((self.now, n))
        if self.served and self.etcd == n:
            self.expires = self.now + 10
        self.hung.discard(n)
        self.down[n] = self.now + 2.0
        self.orphan = self.orphan or (self.key is not None and self.key.member == n)
        if self.etcd == n:
            self.etcd, self.elect_at = 0, self.now + 4.0

    @property
    def served(self) -> bool:
        """Whether a member leads and answers."""
        return self.key is not None and self.key.member == self.etcd and self.etcd not in self.hung and not self.orphan

    def run(self, seconds: float) -> float:
        """Run the simulation and return the longest continuous time without a working leader."""
        longest = began = 0.0
        end = self.now + seconds
        while self.now < end:
            self.now = round(self.now + 0.1, 3)
            for n, back in list(self.down.items()):
                if self.now >= back:
                    del self.down[n]
                    self.names[n] = self.key.member if self.key else 0
            if not self.etcd and self.now >= self.elect_at:
                self.elect(self.random.choice([n for n in (1, 2, 3) if n not in self.down]))
            self.horaemeta()
            for n in (1, 2, 3):
                if self.now >= self.next[n]:
                    self.next[n] = self.now + 0.5 + self.poll(n)
            began = self.now if self.served else began or self.now
            longest = max(longest, self.now - began)
        return longest

    def poll(self, n: int) -> float:
        """Poll member n and return the seconds that the poll took."""
        watch = self.watches[n]
        if n in self.down:
            watch.observe(None, gone=True)
            return 0.0
        named = self.names[n]
        hangs = named == n and n in self.hung
        state = own(
            self.now,
            id=n,
            etcd_leader=self.etcd,
            term=self.term,
            leader_url="http://192.0.2.1%d:2379" % named if named else "",
            healthy=len(self.down) < 2,
            hangs=hangs,
            key=self.key if self.etcd == n else None,
        )
        watch.observe(state)
        fit = ["m%d" % o for o in (1, 2, 3) if o != n and o not in self.down and self.names[o] != o]
        order = watch.step(self.now, fit)
        if order.do == leader_watch.CURE:
            assert n in self.hung, "a member that doesn't hang was killed"
            if self.etcd == n and order.target:
                self.key = None
                self.elect(int(order.target[1:]))
            self.kill(n)
        if order.do == leader_watch.REVOKE and self.revokes and self.key is not None and self.key.lease == order.lease:
            assert not self.served, "the key of a leader that leads was ended"
            self.key = None
        if order.do != leader_watch.NOTHING:
            watch.done(order, self.now, "", record=RECORD if order.do == leader_watch.CURE else None)
        return 1.0 if hangs else 0.0


@pytest.mark.parametrize("seed", range(30))
def test_a_cluster_recovers_if_one_election_in_three_hangs(seed: int) -> None:
    """The election after a cure may hang too, and the cures must not loop."""
    cluster = Cluster(seed, 1 / 3)
    for _move in range(8):
        if cluster.served:
            cluster.elect(cluster.random.choice([n for n in (1, 2, 3) if n != cluster.etcd and n not in cluster.down]))
        longest = cluster.run(40)
        assert cluster.served and not cluster.hung, cluster.kills
        assert longest < 22
    for n in (1, 2, 3):
        times = [at for at, killed in cluster.kills if killed == n]
        assert all(later - earlier >= leader_watch.YOUNG for earlier, later in zip(times, times[1:], strict=False))


def test_revoking_a_dead_leaders_key_speeds_up_the_failover() -> None:
    """Otherwise the new leader waits for the old leader's lease."""
    seconds = {}
    for revokes in (True, False):
        cluster = Cluster(1, 0.0, revokes)
        cluster.run(5)
        cluster.kill(1)
        seconds[revokes] = cluster.run(30)
        assert cluster.served
    assert seconds[True] <= 5.5 and seconds[False] >= 13
