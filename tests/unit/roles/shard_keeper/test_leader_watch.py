"""When a member counts as hung and when a leader key is stale, with a fake clock; and minutes of a cluster whose elections hang by chance."""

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
    """One look at m1 at T + at, which leads and is well but for `changes`; what is to be done."""
    watch.observe(own(T + at, **{"key": KEY1, **changes}))
    return watch.step(T + at, fit)


def hung(watch: Any, at: float = 10.0, **changes: Any) -> Any:
    """Two questions without an answer."""
    poll(watch, at - 1.5, hangs=True, **changes)
    return poll(watch, at, hangs=True, **changes)


# ---- Hung


def test_a_leader_that_does_not_answer_twice_is_cured() -> None:
    """Breaks when a hang isn't detected or isn't cured."""
    watch = new_watch()
    assert poll(watch, 8.5, hangs=True).do == leader_watch.NOTHING
    order = poll(watch, 10, hangs=True)
    assert (order.do, order.target) == (leader_watch.CURE, "m2") and "1.5 s" in order.why


def test_one_answer_ends_it() -> None:
    """Breaks when a slow leader is killed: two questions without an answer have to come one after the other."""
    watch = new_watch()
    for at in range(10, 60, 3):
        assert poll(watch, at, hangs=True).do == leader_watch.NOTHING
        assert poll(watch, at + 1.5).do == leader_watch.NOTHING


def test_a_leader_on_a_starved_machine_gets_the_time_to_load() -> None:
    """Breaks when a leader that loads slowly is killed repeatedly. This happened with 90 processes on two cores."""
    watch = new_watch()
    # 6 s for 0.06 s each; less as they get quicker.
    latency = [0.06, 0.06, 0.06, 0.001, 0.001, 0.001]
    done = [poll(watch, 10 + 1.5 * number, hangs=True, latency=slow).do for number, slow in enumerate(latency)]
    assert done == [leader_watch.NOTHING] * 4 + [leader_watch.CURE] * 2
    poll(watch, 30)
    assert hung(watch, 40, latency=0.002).do == leader_watch.CURE
    # However slow it is, loading takes no more than 15 s.
    watch = new_watch()
    assert [poll(watch, at, hangs=True, latency=0.9).do for at in range(10, 26, 3)] == [leader_watch.NOTHING] * 5 + [leader_watch.CURE]
    watch = new_watch()
    late = [poll(watch, 10 + number, leader_url="", key=None, latency=0.05).do for number in range(17)]
    assert late == [leader_watch.NOTHING] * 16 + [leader_watch.CURE]


def test_a_leader_that_knows_an_older_map_than_its_etcd_is_cured() -> None:
    """Breaks when a leader is left that can open and move no shard; when one is killed that is just writing; or when it goes by a look that is old."""
    watch = new_watch()
    done = [poll(watch, 10 + 0.5 * number, behind=1).do for number in range(12)]
    assert done == [leader_watch.NOTHING] * 11 + [leader_watch.CURE]
    order = poll(watch, 16, behind=2)
    assert (order.do, order.target) == (leader_watch.CURE, "m2") and "shard map" in order.why
    watch = new_watch()
    for number in range(40):
        assert poll(watch, 10 + number, behind=number % 4).do == leader_watch.NOTHING


def test_an_unreachable_member_is_not_hung() -> None:
    """Breaks when a member that is down, or whose etcd answers nothing, is killed."""
    watch = new_watch()
    for at in range(10, 60):
        watch.observe(None, gone=at % 2 == 0)
        assert watch.step(T + at, ("m2",)).do == leader_watch.NOTHING


def test_a_look_without_an_answer_neither_adds_to_a_hang_nor_ends_it() -> None:
    """Breaks when a hung member on an overloaded machine isn't cured because some polls fail. This lasted 4 minutes in a test."""
    watch = new_watch()
    poll(watch, 10, hangs=True)
    watch.observe(None)
    assert watch.step(T + 12, ("m2",)).do == leader_watch.NOTHING
    assert poll(watch, 13, hangs=True).do == leader_watch.CURE


def test_distant_observations_are_not_combined() -> None:
    """Breaks when the one from before a host was suspended counts."""
    watch = new_watch()
    poll(watch, 10, hangs=True)
    assert poll(watch, 31, hangs=True).do == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 37, hangs=True, key=None).do == leader_watch.NOTHING


def test_a_member_that_lost_the_leadership_and_still_names_itself_is_killed() -> None:
    """Breaks when only etcd's leader can be hung: the old one poisons every proxy that uses it. There is nothing to move then."""
    order = hung(new_watch(), etcd_leader=2, key=None)
    assert (order.do, order.target) == (leader_watch.CURE, "")


def test_a_follower_is_never_touched() -> None:
    """Breaks when a member that only forwards to a hung leader, and looks just as dead, is killed."""
    watch = new_watch()
    for at in range(10, 60):
        assert poll(watch, at, etcd_leader=2, leader_url=M2, hangs=True, key=None).do == leader_watch.NOTHING


def test_a_young_process_is_not_judged() -> None:
    """Breaks when a member is killed again right after its start."""
    watch = new_watch()
    poll(watch, 8, hangs=True, key=None)
    watch.observe(None, gone=True)
    assert poll(watch, 9.5, hangs=True).do == poll(watch, 11, hangs=True).do == poll(watch, 12.4, hangs=True).do == leader_watch.NOTHING
    order = poll(watch, 12.6, hangs=True)
    # Since its start: what hung before is another process.
    assert order.do == leader_watch.CURE and "for 3.1 s" in order.why


def test_without_anybody_fit_it_is_killed_all_the_same() -> None:
    """Breaks when a member without a successor hangs permanently."""
    watch = new_watch(others=())
    poll(watch, 8.5, hangs=True)
    order = poll(watch, 10, fit=(), hangs=True)
    assert (order.do, order.target) == (leader_watch.CURE, "")


def test_it_waits_for_what_was_done() -> None:
    """Breaks when one hang is cured twice: the kill takes a moment to be seen."""
    watch = new_watch()
    order = hung(watch)
    watch.done(order, T + 10, "", record=RECORD)
    assert [poll(watch, at, hangs=True).do for at in (10.5, 12, 14.9)] == [leader_watch.NOTHING] * 3
    assert poll(watch, 15.1, hangs=True).do == leader_watch.CURE
    assert watch.counts["cure_done"] == 1


def test_a_cure_that_failed_is_tried_again_at_once() -> None:
    """Breaks when a slow disk, at which a cure can't be noted, costs the cluster ten seconds."""
    watch = new_watch()
    watch.done(hung(watch), T + 10, "nothing within 1 s")
    assert poll(watch, 10.6, hangs=True).do == leader_watch.CURE
    assert watch.counts["cure_failed"] == 1


def test_a_member_that_needs_an_operator_is_polled_less_often() -> None:
    """Breaks when connections accumulate in a hung member, or when its state isn't reported."""
    watch = new_watch()
    watch.done(hung(watch), T + 10, "", left="cured too often")
    assert (watch.state(T + 10), watch.interval(T + 10)) == (leader_watch.LEFT, leader_watch.PATIENCE)
    assert "cured too often" in watch.describe(T + 10) and watch.counts["cure_done"] == watch.counts["cure_failed"] == 0
    # Some seconds later than that, as a look and a try take their time: it has not been well in between.
    assert poll(watch, 14 + leader_watch.PATIENCE, hangs=True).do == leader_watch.CURE and watch.state(T + 14 + leader_watch.PATIENCE) == leader_watch.LEFT
    assert poll(watch, 30).do == leader_watch.NOTHING and (watch.state(T + 30), watch.interval(T + 30)) == (leader_watch.WELL, 0.5)


def test_etcds_leader_that_horaemeta_does_not_name() -> None:
    """Breaks when a member that hung when it stepped down keeps etcd's leadership, or when an election counts as such a hang."""
    for reported in ("", M2):
        watch = new_watch()
        assert [poll(watch, at, leader_url=reported, key=None).do for at in (10, 12, 14, 16, 18, 20)] == [leader_watch.NOTHING] * 6
        order = poll(watch, 20.5, leader_url=reported, key=None)
        assert order.do == leader_watch.CURE and "10.5 s" in order.why


def test_no_quorum_is_not_a_hang() -> None:
    """Breaks when a member that waits for the others' return is killed, and can't come back."""
    watch = new_watch()
    for at in range(10, 60):
        assert poll(watch, at, leader_url="", healthy=False, key=None).do == leader_watch.NOTHING


# ---- Cut off


def alone(watch: Any, at: float, **changes: Any) -> Any:
    """A look at m1, which names itself while its etcd has lost the others."""
    return poll(watch, at, **{"etcd_leader": 0, "healthy": False, "key": None, **changes})


def test_a_leader_that_is_cut_off_is_killed() -> None:
    """Breaks when it is left to its inspector, which forgets the nodes that only the others hear, and writes that down when its etcd is back."""
    watch = new_watch()
    poll(watch, 9)
    assert [alone(watch, at).do for at in (10, 11, 12.9)] == [leader_watch.NOTHING] * 3
    order = alone(watch, 13)
    assert (order.do, order.target) == (leader_watch.FENCE, "") and "3.0 s" in order.why


def test_also_when_its_etcd_is_back_before_it_names_another_one() -> None:
    """Breaks when it is believed as soon as etcd has a leader: it was seen to go on for 2 s then."""
    watch = new_watch()
    alone(watch, 10)
    assert alone(watch, 12, etcd_leader=2).do == leader_watch.NOTHING
    assert alone(watch, 13, etcd_leader=2).do == leader_watch.FENCE


def test_a_move_or_a_short_loss_is_not_being_cut_off() -> None:
    watch = new_watch()
    # A planned move: it names itself for a moment longer than it leads.
    for at in range(10, 20):
        assert poll(watch, at, etcd_leader=2, key=KEY2).do == leader_watch.NOTHING
    # Its etcd leads again.
    alone(watch, 30)
    alone(watch, 32)
    assert poll(watch, 32.5).do == leader_watch.NOTHING
    assert alone(watch, 33).do == leader_watch.NOTHING
    # It names another leader, or none.
    alone(watch, 35.5)
    assert alone(watch, 36.2, leader_url=M2).do == leader_watch.NOTHING
    assert alone(watch, 40, leader_url="").do == leader_watch.NOTHING


def test_it_is_killed_once() -> None:
    """Breaks when each poll requests another kill, or a failed request isn't repeated."""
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


def test_an_only_member_is_never_cut_off() -> None:
    watch = new_watch(others=())
    assert [alone(watch, at).do for at in range(10, 20)] == [leader_watch.NOTHING] * 10


# ---- The leader key


def test_a_stale_leader_key_is_revoked_at_the_second_poll() -> None:
    """Breaks when members wait for the lease of a dead leader, or when a planned move, in which the old leader deletes it, is crossed."""
    watch = new_watch()
    assert poll(watch, 10, leader_url=M2, key=KEY2).do == leader_watch.NOTHING
    order = poll(watch, 10.5, leader_url=M2, key=KEY2)
    assert (order.do, order.lease) == (leader_watch.REVOKE, 72)


@pytest.mark.parametrize(
    "then",
    [{"key": decisions.LeaderKey(2, 99)}, {"term": 3}, {"key": decisions.LeaderKey(3, 72)}],
    ids=["another lease", "another term", "another member"],
)
def test_both_looks_have_to_see_the_same(then: dict[str, Any]) -> None:
    """Breaks when what was seen in one election is used against the next."""
    watch = new_watch()
    poll(watch, 10, leader_url=M2, key=KEY2)
    assert poll(watch, 10.5, **{"leader_url": M2, "key": KEY2, **then}).do == leader_watch.NOTHING


@pytest.mark.parametrize("changes", [{"etcd_leader": 2}, {"healthy": False}], ids=["doesn't lead", "no quorum"])
def test_only_etcds_leader_ends_a_key(changes: dict[str, Any]) -> None:
    """Breaks when two keepers act, or when one acts on what it saw before it was cut off."""
    watch = new_watch()
    for at in range(10, 30):
        assert poll(watch, at, leader_url=M2, key=KEY2, **changes).do == leader_watch.NOTHING


def test_the_key_of_the_own_member_from_before_its_restart() -> None:
    """Breaks when a member that was killed and leads again waits for the lease of its own earlier life."""
    watch = new_watch()
    assert poll(watch, 10).do == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 13).do == leader_watch.REVOKE
    assert poll(watch, 13.5, key=decisions.LeaderKey(1, 88)).do == leader_watch.NOTHING


def test_a_member_that_did_not_answer_keeps_its_key() -> None:
    """Breaks when a slow answer is taken for a restart: the key of a living leader would be ended."""
    watch = new_watch()
    poll(watch, 10)
    watch.observe(None)
    assert poll(watch, 13).do == leader_watch.NOTHING


def test_a_stale_key_comes_before_a_member_that_is_not_named() -> None:
    """Breaks when a leader that only waits for a key to go is killed for that."""
    watch = new_watch()
    for at in range(10, 40):
        order = poll(watch, at, leader_url=M2, key=KEY2)
        assert order.do != leader_watch.CURE
        if order.do == leader_watch.REVOKE:
            watch.done(order, T + at, "timed out")
    assert 5 <= watch.counts["revoke_failed"] <= 7


# ---- What is noted


def test_the_end_of_a_cure_is_noted_with_its_seconds() -> None:
    """Breaks when the duration isn't recorded."""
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
    # Of two hosts with different clocks: etcd's order counts.
    ("a clock that is ahead", [("m1", 1), ("m1", 2), ("m2", 9_000_000), ("m1", 3)], False),
    ("a clock that was set back", [("m1", 3_600_001), ("m1", 3_600_002), ("m1", 3_600_003)], False),
    ("a clock that is a minute behind", [("m1", 60_001), ("m1", 60_002), ("m1", 60_003)], True),
]


@pytest.mark.parametrize(("history", "expected"), [case[1:] for case in EXHAUSTED], ids=[case[0] for case in EXHAUSTED])
def test_a_few_cures_of_one_member_are_enough(history: list[tuple[str, int]], expected: bool) -> None:
    """Breaks when a member that hangs at each start is killed endlessly, or when an outage of several members is given up too soon."""
    now = hung_member.now_ms()
    assert (cures.count_recent([cures.key("c", now + at, member) for member, at in history], "m1") >= 3) is expected


def test_only_those_count_since_it_last_led_well() -> None:
    """Breaks when three unlucky elections of a busy cluster are taken for a member that hangs at each start."""
    keys = [cures.key("c", hung_member.now_ms() - age * 1000, "m1") for age in (700, 90, 60, 30)]
    assert [cures.count_recent(keys, "m1", led) for led in (900, 110, 80, 10)] == [3, 3, 2, 0]


def test_a_cure_has_the_time_since_the_last_healthy_leadership() -> None:
    """Breaks when a member that hangs, follows, has no quorum or is behind its etcd counts as a healthy leader."""
    watch = new_watch()
    assert hung(watch, 2).led >= cures.PERIOD
    poll(watch, 20)
    for at, reported in ((21, {"etcd_leader": 2, "leader_url": M2}), (22, {"healthy": False}), (23, {"behind": 1}), (24, {"leader_url": M2})):
        poll(watch, at, **reported)
    assert hung(watch, 30).led == 10


# ---- Whatever comes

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
    """Breaks when some order of looks leads to a kill of a member that doesn't hang, or ends the key of a leader that leads."""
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
            late = [state for at, state in history if now - at <= ELECTION and state is not None]
            unnamed = all(state.etcd_leader == 1 and state.healthy and state.leader_url != M1 for state in late)
            assert hangs or (unnamed and now - history[0][0] > ELECTION)
            acted = now
            watch.done(order, now, "", record=RECORD)
        elif order.do == leader_watch.REVOKE:
            assert answer is not None and answer.etcd_leader == 1 and answer.healthy and answer.key.lease == order.lease
            if answer.key.member != 1:
                before = history[-2][1] if len(history) > 1 else None
                assert before is not None and (before.key, before.term, before.etcd_leader) == (answer.key, answer.term, 1)
            else:
                assert any(at == gone for at, _one in history)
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
        # A key of a process that has ended goes with its lease, also when the same member leads again.
        self.orphan, self.expires = False, 0.0
        self.kills: list[tuple[float, int]] = []
        self.watches = {n: leader_watch.LeaderWatch(settings("m%d" % n), self.now) for n in (1, 2, 3)}
        self.next = {n: self.now + 0.16 * n for n in (1, 2, 3)}
        self.elect_at = 0.0

    def elect(self, winner: int) -> None:
        if self.served:
            self.key = None  # A leader that is well deletes it.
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
        """Somebody leads and answers."""
        return self.key is not None and self.key.member == self.etcd and self.etcd not in self.hung and not self.orphan

    def run(self, seconds: float) -> float:
        """The longest time without answers in a row."""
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
        """The seconds that it took."""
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
def test_a_cluster_of_which_one_election_in_three_hangs_is_served_again(seed: int) -> None:
    """Breaks when a hang is not ended, when its cure's own hang isn't, or when the cure goes round in circles."""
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


def test_a_dead_leader_is_followed_in_time_only_because_its_key_is_ended() -> None:
    """Breaks when the new leader waits for the old one's lease."""
    seconds = {}
    for revokes in (True, False):
        cluster = Cluster(1, 0.0, revokes)
        cluster.run(5)
        cluster.kill(1)
        seconds[revokes] = cluster.run(30)
        assert cluster.served
    assert seconds[True] <= 5.5 and seconds[False] >= 13
