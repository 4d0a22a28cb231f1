# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The keeper's decisions about HoraeMeta's leadership: whether this host's member hangs or still leads while it is cut off, and whether the leader key
names a member that can't lead. Pure.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Dict, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import OUTDATED, SILENT, STALLED, HangDetector
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import YOUNG
from ansible_collections.horaedb.cluster.plugins.module_utils.records.cures import PERIOD, Cured
from keeper_decisions import OwnState, Settings

NOTHING, REVOKE, CURE, FENCE, RECORD = "nothing", "revoke", "cure", "fence", "note"
WELL, HUNG, LEFT = "well", "hung", "left"
REASONS = {
    SILENT: "it names itself leader and has not answered GET /api/v1/clusters for %(seconds).1f s",
    STALLED: "it has led etcd for %(seconds).1f s, and HoraeMeta names %(leader)s as its leader",
    OUTDATED: "its shard map has differed from etcd's for %(seconds).1f s, so it can open and move no shard",
}

# Seconds after which two observations aren't combined. Requests in between may have had no answer on an overloaded machine, and a member that was
# given up is checked at intervals of PATIENCE.
TOGETHER = 20.0
# Seconds without a leader in etcd after which a member that still leads HoraeMeta is killed. A leader that is cut off loses etcd's leadership after 3 to
# 6 s, but 2.1.0 still reported itself as leader for 23 s, 2 s of them after its etcd was back. Its inspector also continues. It forgets the data nodes
# without a heartbeat for 10 s and writes the result when its etcd is back, because HoraeMeta compares only the version of the shard map and not the
# leader. The next leader then loads a shard map without those shards.
CUT_OFF = 3.0
# Seconds between two observations of a leader key that names another member. In a planned move its owner deletes it within about 0.2 s.
APART = 0.4
# Seconds until a killed member must have disappeared, and before a failed cure is repeated.
AGAIN = 5.0
# Seconds between two checks of a member that was given up. Each check leaves an unanswered connection in it.
PATIENCE = 10.0


@dataclass(frozen=True)
class Order:
    """An action. CURE: `target` is the next leader, `led` the seconds since this host's member last led without problems, `since` the seconds since it hangs.

    REVOKE: `lease` is the lease to revoke.
    """

    action: str
    reason: str = ""
    target: str = ""
    lease: int = 0
    led: float = PERIOD
    since: float = 0.0


# The key and the value of a cure in etcd.
Record = Tuple[str, Cured]


class LeaderWatch:
    """Receives observations with observe(). step() returns the next action, and done() receives its result."""

    def __init__(self, settings: Settings, now: float) -> None:
        self._settings = settings
        self._own: Optional[OwnState] = None
        # Start of the process's answers, as far as observed.
        self._up: Optional[float] = now - YOUNG
        self._polled_at = now
        self._detector = HangDetector()
        # Time at which it last led and answered.
        self._led = now - PERIOD
        # Start of the time in which it reports itself as leader although its etcd has lost the other members.
        self._cut_off: Optional[float] = None
        # The stale leader key and the time of its first observation.
        self._stale: Optional[Tuple[Tuple[int, int, int], float]] = None
        # Lease of this member's leader key, and the lease from before its restart.
        self._lease = self._dead_lease = 0
        self._wait_until = self._revoke_after = now
        self._cured: Optional[Tuple[Record, float]] = None
        self.left = ""
        self.counts: Dict[str, int] = {"cure_done": 0, "cure_failed": 0, "revoke_done": 0, "revoke_failed": 0, "fence_done": 0, "fence_failed": 0}

    def observe(self, own: Optional[OwnState], gone: bool = False) -> None:
        """Record the state of this host's member. None without an answer. `gone`: nothing listens on its port, so its process has ended."""
        self._own = own
        if own is None:
            self._stale = None
            if gone:
                self._forget()
                self._up, self._lease, self._dead_lease = None, 0, self._lease or self._dead_lease
            return
        if own.at - self._polled_at > TOGETHER:
            self._forget()
        self._polled_at = own.at
        if self._up is None:
            self._up = own.at
        names_itself = own.names(self._settings.member)
        leads = own.leads_etcd and own.healthy
        if leads and names_itself and not own.hangs and not own.behind:
            self._led = own.at
        # A key that names another member must be removed first.
        stalled = leads and not names_itself and (own.key is None or own.key.member == own.id)
        self._detector.observe(own.at, names_itself and own.hangs, stalled, own.behind > 0, own.latency)
        # Also after its etcd is back, as long as it reports itself as leader.
        cut_off = names_itself and (own.etcd_leader == 0 or self._cut_off is not None and not own.leads_etcd)
        self._cut_off = (self._cut_off or own.at) if cut_off else None
        stale = (own.key.member, own.key.lease, own.term) if leads and own.key and own.key.member != own.id else None
        if stale is None or self._stale is None or self._stale[0] != stale:
            self._stale = None if stale is None else (stale, own.at)
        if own.key and own.key.member == own.id and own.key.lease != self._dead_lease:
            self._lease = own.key.lease

    def _forget(self) -> None:
        self._detector, self._cut_off = HangDetector(), None

    @property
    def leads_etcd(self) -> bool:
        return self._own is not None and self._own.leads_etcd

    def hang_reason(self, now: float) -> str:
        """Return why this host's member counts as hung, or an empty text."""
        symptom = self._detector.symptom(now)
        if symptom is None or self._own is None or self._up is None or now - self._up < YOUNG:
            return ""
        return REASONS[symptom] % {"seconds": now - self._detector.since[symptom], "leader": self._own.leader_url or "no member"}

    def since(self, now: float) -> float:
        """Return the seconds since this host's member began to hang."""
        return now - min(self._detector.since.values(), default=now)

    def state(self, now: float) -> str:
        return WELL if not self.hang_reason(now) else LEFT if self.left else HUNG

    def describe(self, now: float) -> str:
        """Describe the state for the status page and the log."""
        hang_reason, own = self.hang_reason(now), self._own
        if hang_reason:
            return "%s hangs: %s%s" % (self._settings.member.name, hang_reason, "; " + self.left if self.left else "")
        if own is None:
            return "member %s doesn't answer" % self._settings.member.name
        return "member %s doesn't hang" % self._settings.member.name

    def interval(self, now: float) -> float:
        """Return the seconds until the next check."""
        return PATIENCE if self.left and now < self._wait_until else self._settings.interval

    def step(self, now: float, targets: Sequence[str]) -> Order:
        """Return the next action. `targets`: the other members that can take over."""
        own, hang_reason = self._own, self.hang_reason(now)
        if own is None:
            return Order(NOTHING)
        if hang_reason:
            if now < self._wait_until:
                return Order(NOTHING)
            return Order(CURE, hang_reason, targets[0] if targets and own.leads_etcd else "", led=now - self._led, since=self.since(now))
        self.left = ""
        if self._cut_off is not None and own.at - self._cut_off >= CUT_OFF and now >= self._wait_until and self._settings.others:
            return Order(FENCE, "it names itself leader, and its etcd has been cut off from the others for %.1f s" % (own.at - self._cut_off))
        if own.leads_etcd and own.healthy and own.key and now >= self._revoke_after:
            if self._stale is not None and own.at - self._stale[1] >= APART:
                return Order(REVOKE, "the leader key names member %x, and %x leads etcd" % (own.key.member, own.id), lease=own.key.lease)
            if own.key.member == own.id and own.key.lease == self._dead_lease:
                return Order(REVOKE, "the leader key belongs to this member's previous process", lease=own.key.lease)
        if self._cured and own.etcd_leader and own.leader_url and not self._detector.timeouts:
            return Order(RECORD)
        return Order(NOTHING)

    def done(self, order: Order, now: float, failure: str, left: str = "", record: Optional[Record] = None) -> None:
        """Record the result of an action. `left`: why the member was given up. `record`: the cure's record in etcd."""
        if order.action == RECORD:
            self._cured = None
            return
        self.left = left
        if not left:
            self.counts["%s_%s" % (order.action, "failed" if failure else "done")] += 1
        if order.action == REVOKE:
            self._revoke_after = now + (self._settings.pause if failure else 0.0)
            return
        self._wait_until = now + (PATIENCE if left else self._settings.interval if failure else AGAIN)
        if record is not None:
            self._cured = (record, now - self.since(now))

    def cured(self, now: float) -> Optional[Record]:
        """Return the last cure with its duration, after the member has recovered."""
        if self._cured is None:
            return None
        (key, cure), began = self._cured
        return key, replace(cure, seconds=round(now - began, 1))
