# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read one member and decide whether it hangs, for the modules and the shard keeper.

Only the member's own answers count, because a follower forwards requests to a hung leader and seems equally dead.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from typing import Callable, Dict, List, Optional, Tuple, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Status
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry, HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import AnyPlace, CallFailed, Client, TimedOut, Unreachable

# Symptoms of a hang.
SILENT = "silent"  # it names itself the leader, but doesn't return its clusters
STALLED = "stalled"  # it leads etcd, but not HoraeMeta
OUTDATED = "outdated"  # it uses an older shard map than its etcd has

# Seconds and requests. A leader answers GET /api/v1/clusters within milliseconds. A leader that deadlocked at its election
# (docs/troubleshooting.md) never does, but still answers /debug/leader at once. Only time distinguishes it from a slow leader.
ROUTED_TIMEOUT = 1.0
ROUTED_ASKED = 2
# Seconds. Elections took 4 to 6 s, and never more than 10 s.
ELECTION = 10.0
# A new leader answers after it has loaded its clusters. It reads 100 tables at a time, 3,000 in 60 ms, but a slow etcd multiplies this. Killing the
# leader would only restart the loading. It took 9 s on an overloaded machine. After LOADING seconds it counts as hung.
READS, LOADING = 100, 15.0
# Seconds for which a leader may have an older shard map than its etcd. It writes a new map and reads it back within milliseconds. If the data node whose
# heartbeat caused the change gives up in between, the map is written but not read, and 2.1.0 never reads it again. etcd then refuses all changes ("cluster
# view may have been modified"), and no shard is opened or moved until another member leads. Observed: a new cluster without any shard.
BEHIND = 5.0
# Log entries. Members aren't read at the same instant, so the leader's log may be ahead by the few entries of a new table. A
# member that returns from an outage or joined empty is hundreds of entries behind.
SYNC_SLACK = 100

Result = TypeVar("Result")


@dataclass
class Requests:
    """The errors of failed requests, and whether any request was answered."""

    errors: List[str] = field(default_factory=list)
    answered: bool = False
    # The first request without an answer.
    unreachable: Optional[Unreachable] = None

    def read(self, request: Callable[[], Result]) -> Optional[Result]:
        try:
            result = request()
        except CallFailed as error:
            if isinstance(error, Unreachable):
                self.unreachable = self.unreachable or error
            else:
                self.answered = True
            self.errors.append(str(error))
            return None
        self.answered = True
        return result

    def succeeds(self, request: Callable[[], None]) -> bool:
        error_count = len(self.errors)
        self.read(request)
        return len(self.errors) == error_count


@dataclass(frozen=True)
class MemberAnswers:
    """The answers that a member gives even while it hangs. `reachable` refers to HoraeMeta's API. `latency`: seconds of the slower first request."""

    reachable: bool
    leader_url: str
    status: Optional[Status]
    healthy: bool
    latency: float
    requests: Requests


def read_member(meta: HoraeMeta, etcd: Etcd, check_health: bool = True) -> MemberAnswers:
    """Read a member's leaders in HoraeMeta and etcd. The health check may use up the time limit if there is no quorum."""
    requests, start = Requests(), time.monotonic()
    leader_url = requests.read(meta.leader_url) or ""
    reachable, etcd_start = requests.answered, time.monotonic()
    status = requests.read(etcd.status)
    latency = max(etcd_start - start, time.monotonic() - etcd_start)
    healthy = check_health and status is not None and requests.succeeds(etcd.health)
    return MemberAnswers(reachable, leader_url, status, healthy, latency, requests)


def probe_leader(api: AnyPlace, timeout: float) -> Optional[Tuple[ClusterEntry, ...]]:
    """Return the clusters of a member that names itself the leader, or None after a timeout. Raises CallFailed for other failures."""
    try:
        return HoraeMeta(api, Client(timeout)).clusters()
    except TimedOut:
        return None


class HangDetector:
    """Decide from consecutive observations whether a member hangs. `since`: current symptom -> time of its first observation."""

    def __init__(self, required_timeouts: int = ROUTED_ASKED) -> None:
        self._required_timeouts = required_timeouts
        self._latencies: List[float] = []
        self.timeouts = 0
        self.since: Dict[str, float] = {}

    def observe(self, now: float, timed_out: bool = False, stalled: bool = False, outdated: bool = False, latency: float = 0.0) -> None:
        """Record an observation. `latency`: seconds of the member's other answers. A slow member gets more time to load its clusters."""
        self.timeouts = self.timeouts + 1 if timed_out else 0
        symptoms = {SILENT: timed_out, STALLED: stalled, OUTDATED: outdated}
        self.since = {symptom: self.since.get(symptom, now) for symptom, present in symptoms.items() if present}
        self._latencies = [*self._latencies, latency] if self.since else []

    def symptom(self, now: float) -> Optional[str]:
        """Return the symptom that has lasted long enough to prove a hang, or None."""
        loading = min(LOADING, READS * sum(self._latencies) / max(1, len(self._latencies)))
        if self.timeouts >= self._required_timeouts and now - self.since[SILENT] >= loading:
            return SILENT
        limits = {STALLED: ELECTION, OUTDATED: BEHIND}
        return next((symptom for symptom, limit in limits.items() if now - self.since.get(symptom, now) > limit + loading), None)
