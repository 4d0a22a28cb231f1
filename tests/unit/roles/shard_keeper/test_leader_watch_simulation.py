"""The watch with arbitrary observations, and in a simulated cluster whose elections hang at random."""

from __future__ import annotations

import random
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import ELECTION
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.helpers.keeper_world import decisions, leader_watch, own, settings
from tests.unit.roles.shard_keeper.leader_polls import CURE_RECORD, KEY1, KEY2, M1_URL, M2_URL, START, new_watch

OBSERVATIONS = st.lists(
    st.tuples(
        st.sampled_from([0.5, 1.5, 3.0]),
        st.one_of(
            st.none(),
            st.just("gone"),
            st.fixed_dictionaries(
                {
                    "etcd_leader": st.sampled_from([1, 1, 2, 0]),
                    "leader_url": st.sampled_from([M1_URL, M1_URL, M2_URL, ""]),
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


@given(OBSERVATIONS)
def test_every_action_meets_its_conditions(observations: list[tuple[float, Any]]) -> None:
    """No sequence of observations may kill a member that isn't hung, or revoke the key of a working leader."""
    watch, now, cured_at, gone_at = new_watch(), START, START - 100.0, START - 100.0
    history: list[tuple[float, Any]] = []
    for pause, reported in observations:
        now += pause
        answer = own(now, **reported) if isinstance(reported, dict) else None
        watch.observe(answer, gone=reported == "gone")
        gone_at = now if reported == "gone" else gone_at
        history.append((now, answer))
        order = watch.step(now, ("m2",))
        if order.action == leader_watch.CURE:
            assert answer is not None and now - cured_at >= leader_watch.AGAIN and now - gone_at >= leader_watch.YOUNG
            last = [state for _at, state in history if state is not None][-2:]
            hangs = len(last) == 2 and all(state.leader_url == M1_URL and state.hangs for state in last) and last[1].at - last[0].at <= leader_watch.TOGETHER
            recent = [state for at, state in history if now - at <= ELECTION and state is not None]
            unreported = all(state.etcd_leader == 1 and state.healthy and state.leader_url != M1_URL for state in recent)
            assert hangs or (unreported and now - history[0][0] > ELECTION)
            cured_at = now
            watch.done(order, now, "", record=CURE_RECORD)
        elif order.action == leader_watch.REVOKE:
            assert answer is not None and answer.etcd_leader == 1 and answer.healthy and answer.key.lease == order.lease
            if answer.key.member != 1:
                before = history[-2][1] if len(history) > 1 else None
                assert before is not None and (before.key, before.term, before.etcd_leader) == (answer.key, answer.term, 1)
            else:
                assert any(at == gone_at for at, _state in history)
            watch.done(order, now, "")
        elif order.action == leader_watch.RECORD:
            watch.done(order, now, "")


class SimulatedCluster:
    """Three members, each with a watch. A new leader hangs by chance, and then blocks only its followers."""

    def __init__(self, seed: int, hang_chance: float, revokes: bool = True) -> None:
        self.random, self.hang_chance, self.revokes = random.Random(seed), hang_chance, revokes
        self.now, self.lease = START, 100
        self.etcd_leader, self.term = 1, 2
        self.reported_leaders: dict[int, int] = dict.fromkeys((1, 2, 3), 1)
        self.hung: set[int] = set()
        self.down_until: dict[int, float] = {}
        self.key: Any = decisions.LeaderKey(1, self.lease)
        # The key of a dead process stays until its lease expires, even if the same member leads again.
        self.key_is_orphaned, self.expires = False, 0.0
        self.kills: list[tuple[float, int]] = []
        self.watches = {n: leader_watch.LeaderWatch(settings("m%d" % n), self.now) for n in (1, 2, 3)}
        self.next_poll = {n: self.now + 0.16 * n for n in (1, 2, 3)}
        self.elect_at = 0.0

    def elect(self, winner: int) -> None:
        if self.has_working_leader:
            self.key = None  # A healthy leader deletes its key.
        self.etcd_leader, self.term, self.expires = winner, self.term + 1, self.now + 10

    def run_horaemeta(self) -> None:
        if self.key is not None and (self.key_is_orphaned or self.key.member in self.hung) and self.now >= self.expires:
            self.key = None
        if self.key is None and self.etcd_leader and self.etcd_leader not in self.hung and self.etcd_leader not in self.down_until:
            self.lease += 1
            self.key, self.key_is_orphaned, self.expires = decisions.LeaderKey(self.etcd_leader, self.lease), False, self.now + 10
            for n in (1, 2, 3):
                if n not in self.hung and n not in self.down_until:
                    self.reported_leaders[n] = self.etcd_leader
            if self.random.random() < self.hang_chance:
                self.hung.add(self.etcd_leader)

    def kill(self, n: int) -> None:
        self.kills.append((self.now, n))
        if self.has_working_leader and self.etcd_leader == n:
            self.expires = self.now + 10
        self.hung.discard(n)
        self.down_until[n] = self.now + 2.0
        self.key_is_orphaned = self.key_is_orphaned or (self.key is not None and self.key.member == n)
        if self.etcd_leader == n:
            self.etcd_leader, self.elect_at = 0, self.now + 4.0

    @property
    def has_working_leader(self) -> bool:
        """Whether a member leads and answers."""
        return self.key is not None and self.key.member == self.etcd_leader and self.etcd_leader not in self.hung and not self.key_is_orphaned

    def run(self, seconds: float) -> float:
        """Run the simulation and return the longest continuous time without a working leader."""
        longest = began = 0.0
        end = self.now + seconds
        while self.now < end:
            self.now = round(self.now + 0.1, 3)
            for n, returns_at in list(self.down_until.items()):
                if self.now >= returns_at:
                    del self.down_until[n]
                    self.reported_leaders[n] = self.key.member if self.key else 0
            if not self.etcd_leader and self.now >= self.elect_at:
                self.elect(self.random.choice([n for n in (1, 2, 3) if n not in self.down_until]))
            self.run_horaemeta()
            for n in (1, 2, 3):
                if self.now >= self.next_poll[n]:
                    self.next_poll[n] = self.now + 0.5 + self.poll(n)
            began = self.now if self.has_working_leader else began or self.now
            longest = max(longest, self.now - began)
        return longest

    def poll(self, n: int) -> float:
        """Poll member n and return the seconds that the poll took."""
        watch = self.watches[n]
        if n in self.down_until:
            watch.observe(None, gone=True)
            return 0.0
        reported_leader = self.reported_leaders[n]
        hangs = reported_leader == n and n in self.hung
        state = own(
            self.now,
            id=n,
            etcd_leader=self.etcd_leader,
            term=self.term,
            leader_url="http://192.0.2.1%d:2379" % reported_leader if reported_leader else "",
            healthy=len(self.down_until) < 2,
            hangs=hangs,
            key=self.key if self.etcd_leader == n else None,
        )
        watch.observe(state)
        successors = ["m%d" % o for o in (1, 2, 3) if o != n and o not in self.down_until and self.reported_leaders[o] != o]
        order = watch.step(self.now, successors)
        if order.action == leader_watch.CURE:
            assert n in self.hung, "a member that doesn't hang was killed"
            if self.etcd_leader == n and order.target:
                self.key = None
                self.elect(int(order.target[1:]))
            self.kill(n)
        if order.action == leader_watch.REVOKE and self.revokes and self.key is not None and self.key.lease == order.lease:
            assert not self.has_working_leader, "the key of a working leader was revoked"
            self.key = None
        if order.action != leader_watch.NOTHING:
            watch.done(order, self.now, "", record=CURE_RECORD if order.action == leader_watch.CURE else None)
        return 1.0 if hangs else 0.0


@pytest.mark.parametrize("seed", range(30))
def test_a_cluster_recovers_if_one_election_in_three_hangs(seed: int) -> None:
    """The election after a cure may hang too, and the cures must not loop."""
    cluster = SimulatedCluster(seed, 1 / 3)
    for _move in range(8):
        if cluster.has_working_leader:
            cluster.elect(cluster.random.choice([n for n in (1, 2, 3) if n != cluster.etcd_leader and n not in cluster.down_until]))
        longest = cluster.run(40)
        assert cluster.has_working_leader and not cluster.hung, cluster.kills
        assert longest < 22
    for n in (1, 2, 3):
        times = [at for at, killed in cluster.kills if killed == n]
        assert all(later - earlier >= leader_watch.YOUNG for earlier, later in zip(times, times[1:], strict=False))


def test_revoking_a_dead_leaders_key_speeds_up_the_failover() -> None:
    """Otherwise the new leader waits for the old leader's lease."""
    seconds = {}
    for revokes in (True, False):
        cluster = SimulatedCluster(1, 0.0, revokes)
        cluster.run(5)
        cluster.kill(1)
        seconds[revokes] = cluster.run(30)
        assert cluster.has_working_leader
    assert seconds[True] <= 5.5 and seconds[False] >= 13
