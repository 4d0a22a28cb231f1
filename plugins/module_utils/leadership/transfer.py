# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Move HoraeMeta's leadership, and check which members may be stopped or take over."""

from __future__ import annotations

import time
from dataclasses import dataclass, replace
from typing import Any, Callable, Dict, List, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock, wait
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.health.stalls import etcd_leader
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import heartbeats, shard_locks
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure, keeper_delay, request_transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Topology

# Seconds. A move takes about 0.2 s, and an election 4 to 6 s, which shouldn't be disturbed by too many requests.
INTERVAL = 0.3

# Seconds. After a leader was stopped, another one was elected within 6 s. Problems that last longer don't end by themselves.
SETTLED = 8.0

# Seconds. A hung member that was killed came back after 14 s if its successor hung too, because etcd had no quorum for its start.
CURED = 20.0

# Seconds for two elections that hang, the return of the killed members, and a move.
TIMEOUT = 60.0

# (a host, the host that led at first) -> whether the host may lead
LeaderCondition = Callable[[str, str], bool]


class TransferRefused(Failure):
    """The leadership can't be moved. The text contains the reason and the remedy. hung: hosts of members that must be ended first, each on its own host."""

    kind = "leadership.refused"

    def __init__(self, text: str, hung: Sequence[str] = ()) -> None:
        super().__init__(text)
        self.hung = tuple(hung)

    def fields(self) -> Dict[str, Any]:
        return {"hung": list(self.hung)}


@dataclass(frozen=True)
class Moved:
    """The leaders before and after a move; None if no member could be read."""

    before: Optional[str]
    after: Optional[str]
    reason: str
    elapsed: float = 0.0


def observe_members(topology: Topology, timeout: float = REQUEST_TIMEOUT, suspects: Sequence[str] = ()) -> Observation:
    """Read only the members, which is enough for the leadership."""
    return observe(topology, timeout, nodes=(), cluster=False, suspects=suspects)


def require_member(topology: Topology, host: str) -> Member:
    """Return the member on `host`. Raises ValueError with a message for operators."""
    member = topology.member(host)
    if member is None:
        raise ValueError("host %s has no HoraeMeta member; the members are on %s" % (host, ", ".join(m.host for m in topology.members)))
    return member


def anybody_else(host: str, first_leader: str) -> bool:
    return host != first_leader


def stop_refusal(topology: Topology, observation: Observation, host: str) -> Optional[str]:
    """Return why the member on `host` must not be stopped now: the quorum would be lost. None if it may be stopped.

    A single member and either of two healthy members may be stopped, because they could never be updated otherwise. If the
    quorum is already lost, there is nothing left to protect.
    """
    voters = len([m for m in observation.etcd_members or () if not m.learner]) or len(topology.members)
    healthy = [m.host for m in observation.members if m.voting]
    others = [name for name in healthy if name != host]
    quorum = voters // 2 + 1
    is_healthy_pair = voters == len(topology.members) == len(healthy) == 2
    if voters == 1 or is_healthy_pair or not healthy or len(others) >= quorum:
        return None
    unhealthy = [m.host for m in topology.members if m.host != host and m.host not in others]
    remedy = "get %s healthy first" % ", ".join(unhealthy) if unhealthy else "it has members that the inventory doesn't have"
    counts = (host, len(others), voters, quorum, remedy)
    return "stopping the member on %s would leave %d healthy voting members of %d, and the quorum is %d: %s" % counts


def successor(topology: Topology, observation: Observation, may_lead: LeaderCondition, first_leader: str) -> Optional[Member]:
    """Return the first member of the inventory that may lead and is healthy, voting and in sync."""
    for member in topology.members:
        eligible = member.host != observation.leader and checks.member_problem(topology, observation, member.host) is None
        if eligible and may_lead(member.host, first_leader):
            return member
    return None


class Move:
    """Move the leadership until `may_lead` accepts the leader. Each poll() is one attempt, and does nothing once this is true.

    The leader is looked up for every attempt, because the previous one may be dead. A move is an election, at which the new
    leader may hang. The leadership then moves on to the next member, which may be the original leader.
    """

    def __init__(
        self,
        topology: Topology,
        may_lead: LeaderCondition,
        timeout: float = REQUEST_TIMEOUT,
        stopping: Optional[str] = None,
        planned: bool = False,
        clock: Clock = time,
    ) -> None:
        """Prepare the move. stopping: a host whose member is about to be stopped, which must not cost the quorum.

        planned: wait for a gap between heartbeats.
        """
        self._topology = topology
        self._may_lead = may_lead
        self._timeout = timeout
        self._stopping = stopping
        self._planned = planned
        self._clock = clock
        self._cure = Cure(topology, timeout)
        self.before: Optional[str] = None
        self.leader: Optional[str] = None
        self.cure_steps: List[str] = []
        # When stopping the member became a risk for the quorum; None if it isn't.
        self._unsafe_since: Optional[float] = None
        self._saw_hang = False
        # Whether the leadership has left the first leader.
        self._left = False
        # Hosts of hung members, if no healthy member could take over at the last check.
        self.blocked: Tuple[str, ...] = ()

    def poll(self, elapsed: float) -> Optional[str]:
        """Return None once an accepted member leads and answers, otherwise what is missing. Raises TransferRefused.

        With `stopping`, also return None without a leader if there is no quorum left that a stop could cost.
        """
        observation = self._cure.mark_hung(observe_members(self._topology, self._timeout, self._cure.suspects))
        self.leader, self.blocked = observation.leader, ()
        # A hung leader counts as the first leader too. Once it has handed over, no other move is needed.
        self.before = self.before or observation.leader
        leader_state = etcd_leader(observation)
        self._left = self._left or (leader_state is not None and self.before is not None and leader_state.host != self.before)
        # A first leader that was elected again after another member hung has received no heartbeats either, so it may lead.
        # This doesn't apply if the move failed and it never stopped leading.
        first_leader = "" if self._left and self._may_lead is anybody_else else self.before or ""
        cure_step = self._cure.act(observation, lambda host: self._may_lead(host, self.before or ""))
        if cure_step:
            self.cure_steps.append(cure_step)
            # The next leader has been elected just now.
            self._left = self._left or self.before is None
            self._unsafe_since = None
            return cure_step
        if leader_state is not None and leader_state.hung:
            self.blocked = observation.hung
        if self._stopping:
            refusal = stop_refusal(self._topology, observation, self._stopping)
            can_stop = refusal is None and any(member.voting for member in observation.members)
            # Decide only after some time without a hang: a killed member is back some seconds later. Its successor may hang
            # too, and the quorum was then missing for 16 s.
            self._saw_hang = self._saw_hang or bool(observation.hung)
            self._unsafe_since = None if can_stop or observation.hung else elapsed if self._unsafe_since is None else self._unsafe_since
            settled = self._unsafe_since is not None and elapsed - self._unsafe_since >= (CURED if self._saw_hang else SETTLED)
            if refusal and settled:
                raise TransferRefused(refusal)
            if refusal:
                return refusal
            if settled:
                return None
        if observation.leader is None:
            return no_leader_reason(self._topology, observation)
        if self._may_lead(observation.leader, first_leader):
            return checks.not_leading(observation) or self._still_followed(observation)
        return self._request_move(observation, first_leader)

    def _still_followed(self, observation: Observation) -> Optional[str]:
        """Followers forward requests to the leader that they name, and these requests would fail once that member stops."""
        followers = [
            member.host for member in observation.members if member.voting and member.host != self._stopping and member.leader == self._stopping
        ]
        return "%s still forward requests to %s" % (" and ".join(followers), self._stopping) if self._stopping and followers else None

    def _request_move(self, observation: Observation, first_leader: str) -> str:
        leader = self._topology.member(observation.leader or "")
        target = successor(self._topology, observation, self._may_lead, first_leader)
        if leader is None or target is None:
            self.blocked = observation.hung
            return no_successor_reason(self._topology, observation)
        if self._planned:
            heartbeats.wait_for_gap(self._topology, leader, self._timeout, self._clock)
        try:
            request_transfer(leader, target, self._timeout)
        except CallFailed as error:
            return "%s couldn't hand its leadership to %s: %s" % (leader.host, target.host, error)
        return "%s received a request to move its leadership to %s but still has it" % (leader.host, target.host)


class TransferRequest:
    """A request to the module meta_leader."""

    def __init__(self, topology: Topology, state: str, host: Optional[str], timeout: float = REQUEST_TIMEOUT) -> None:
        """Raise ValueError if the host has no member."""
        if host is not None:
            require_member(topology, host)
        rules: Dict[str, LeaderCondition] = {
            "away": lambda name, _first_leader: name != host,
            "at": lambda name, _first_leader: name == host,
            "moved": anybody_else,
        }
        self._topology = topology
        self._may_lead = rules[state]
        self._timeout = timeout
        self._stopping = host if state == "away" else None

    def predict(self) -> Moved:
        """Predict the result from one observation, without changes. Raises TransferRefused."""
        if self._has_one_member:
            return self._single_member_result()
        observation = observe_members(self._topology, self._timeout)
        if observation.silent:
            return Moved(None, None, "no member answers, so nothing is predicted")
        refusal = stop_refusal(self._topology, observation, self._stopping) if self._stopping else None
        if refusal or observation.leader is None:
            raise TransferRefused(refusal or no_leader_reason(self._topology, observation))
        if self._may_lead(observation.leader, observation.leader):
            return Moved(observation.leader, observation.leader, "%s leads already" % observation.leader)
        target = successor(self._topology, observation, self._may_lead, observation.leader)
        if target is None:
            raise TransferRefused(no_successor_reason(self._topology, observation))
        return Moved(observation.leader, target.host, "%s would hand its leadership to %s" % (observation.leader, target.host))

    def execute(self, timeout: float, clock: Clock = time) -> Moved:
        """Move the leadership and wait until it has moved. Raises TransferRefused. `timeout` doesn't include the wait for shard locks."""
        if self._has_one_member:
            if self._stopping:
                shard_locks.wait_for_late_renewals(self._topology, self._timeout, clock)
            return self._single_member_result()
        first_move = self._move(timeout, clock)
        # An election in the meantime may have returned the leadership to the member that is about to be stopped. Without a quorum no lock is renewed.
        if self._stopping and first_move.after is not None and shard_locks.wait_for_late_renewals(self._topology, self._timeout, clock):
            second_move = self._move(timeout, clock)
            return replace(second_move, before=first_move.before) if second_move.before != second_move.after else first_move
        return first_move

    def _move(self, timeout: float, clock: Clock) -> Moved:
        move = Move(self._topology, self._may_lead, self._timeout, self._stopping, planned=True, clock=clock)
        blocked_since: Optional[float] = None

        def poll(elapsed: float) -> Optional[str]:
            nonlocal blocked_since
            missing = move.poll(elapsed)
            blocked_since = (elapsed if blocked_since is None else blocked_since) if move.blocked else None
            if missing and blocked_since is not None and elapsed - blocked_since >= keeper_delay(self._topology, move.blocked):
                raise TransferRefused(missing, move.blocked)
            return missing

        waited = wait(poll, timeout, INTERVAL, clock=clock)
        if waited.missing is not None:
            raise TransferRefused("the leadership hasn't moved after %.0f s: %s" % (waited.elapsed, waited.missing))
        if move.leader is None:
            reason = "no member is healthy, so a stop can't cost the quorum"
        elif move.before == move.leader:
            reason = "%s leads already" % move.leader
        else:
            reason = "%s handed its leadership to %s" % (move.before, move.leader)
        return Moved(move.before, move.leader, "; ".join([*move.cure_steps, reason]), waited.elapsed)

    @property
    def _has_one_member(self) -> bool:
        return len(self._topology.members) == 1

    def _single_member_result(self) -> Moved:
        host = self._topology.members[0].host
        if self._may_lead is anybody_else:
            raise TransferRefused(
                "%s is the only member, so its leadership can't be moved. Restart it instead, which has the same effect on absent data nodes" % host
            )
        return Moved(host, host, "%s is the only member, so its leadership can't be moved" % host)


def no_leader_reason(topology: Topology, observation: Observation) -> str:
    """Describe why no leader is known."""
    return "; ".join(str(problem) for problem in checks.member_problems(topology, observation)) or checks.disagreement(observation)


def no_successor_reason(topology: Topology, observation: Observation) -> str:
    """Describe which member leads and why no other member can take over."""
    findings = [str(problem) for problem in checks.member_problems(topology, observation)]
    return "%s leads, and no other member can take over: %s" % (observation.leader, "; ".join(findings) or "there is none that may")
