# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the moment for a planned move of the leadership, from data nodes' heartbeats and the ticks of HoraeMeta's scheduler.

A heartbeat that arrives while a new leader loads its clusters can deadlock it (hung.py). The leader writes each heartbeat to
etcd with its own time, so both the arrivals and the leader's clock can be read there. The hosts' clocks don't have to agree.
"""

from __future__ import annotations

import json
import time
from dataclasses import dataclass
from typing import Dict, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Stored
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Topology

# Seconds between two readings, which is also the precision of an arrival time.
POLL_INTERVAL = 0.04
# With more data nodes there is no gap between heartbeats.
NODES = 10
# Seconds from the heartbeat before a gap to the request for a move. The new leader was elected 25 to 140 ms after the
# request, and had loaded its clusters 10 ms later, 70 ms with 3,000 tables (measured).
AFTER = 0.1
# Seconds. Shorter gaps don't count.
GAP = 0.3

# Seconds between two ticks of HoraeMeta's scheduler, counted from the moment when its leader began to lead.
TICK = 5.0
# Seconds. Each tick takes some milliseconds, so the ticks of an older leadership can't be predicted.
OLDEST = 180.0


@dataclass(frozen=True)
class HeartbeatSample:
    """Observed heartbeats: data node's key -> arrival of the last one, by this process's clock. `ahead`: how far the leader's clock is ahead of it."""

    arrivals: Mapping[str, float]
    ahead: Optional[float] = None


@dataclass(frozen=True)
class LeadershipStart:
    """The start of a leadership, by the leader's clock. etcd's term distinguishes two leaderships of the same member."""

    leader: str
    term: int
    since: float

    def to_json(self) -> str:
        return json.dumps({"leader": self.leader, "term": self.term, "since": self.since})

    @classmethod
    def from_json(cls, text: str) -> Optional[LeadershipStart]:
        try:
            data = json.loads(text)
            return cls(str(data["leader"]), int(data["term"]), float(data["since"]))
        except (AttributeError, KeyError, TypeError, ValueError):
            return None


class Heartbeats:
    """The heartbeats of one cluster, read from one member's etcd."""

    def __init__(self, topology: Topology, leader: Member, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> None:
        self._topology = topology
        self._leader = leader
        self._timeout = timeout
        self._clock = clock
        self._prefix = ""
        self.period = longest_period(topology)

    def listen(self, first_only: bool = False) -> HeartbeatSample:
        """Observe heartbeats for one period, or only until the first heartbeat arrives. Raises CallFailed.

        Returns at once if HoraeMeta doesn't write heartbeats to etcd.
        """
        start = self._clock.monotonic()
        previous = self._read()
        read_at = self._clock.monotonic()
        arrivals: Dict[str, float] = {}
        clock_offsets: List[float] = []
        while previous and read_at - start < self.period + 2 * POLL_INTERVAL and not (first_only and arrivals):
            self._clock.sleep(POLL_INTERVAL)
            now, records = self._clock.monotonic(), self._read()
            for key, stored in records.items():
                if key not in previous or previous[key].revision != stored.revision:
                    arrivals[key] = (read_at + now) / 2
                    heartbeat_time = last_touch(stored.raw)
                    # A heartbeat is never seen too early, only too late, so the largest difference is the most accurate.
                    clock_offsets += [] if heartbeat_time is None else [heartbeat_time - arrivals[key]]
            previous, read_at = records, now
        return HeartbeatSample(arrivals, max(clock_offsets, default=None))

    def _read(self) -> Mapping[str, Stored]:
        client = Client(self._timeout)
        if not self._prefix:
            clusters = HoraeMeta(self._leader.api, client).clusters()
            cluster_id = next((entry.id for entry in clusters if entry.name == self._topology.cluster), None)
            if cluster_id is None:
                return {}
            self._prefix = metadata.nodes_prefix(self._topology.root_path, cluster_id)
        return Etcd(self._leader.etcd, client).range(self._prefix)


def longest_period(topology: Topology) -> float:
    """Return the longest time between two heartbeats of a data node: 2/3 of its lease."""
    return max((seconds(node.lease) * 2 / 3 for node in topology.nodes), default=0.0)


def wait_for_gap(topology: Topology, leader: Member, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> Optional[float]:
    """Wait for the largest gap between heartbeats, for at most two periods. Return its length in seconds, or None if there is no gap."""
    if not 0 < len(topology.nodes) <= NODES:
        return None
    heartbeats = Heartbeats(topology, leader, timeout, clock)
    try:
        sample = heartbeats.listen()
    except CallFailed:
        return None
    if not sample.arrivals:
        return None
    start, length = largest_gap(list(sample.arrivals.values()), heartbeats.period)
    if length < GAP:
        return None
    clock.sleep((start + AFTER - clock.monotonic()) % heartbeats.period)
    return length


def largest_gap(arrivals: List[float], period: float) -> Tuple[float, float]:
    """Return the start and the length of the longest time without heartbeats, if each repeats after `period`."""
    phases = sorted(arrival % period for arrival in arrivals)
    following = [*phases[1:], phases[0] + period]
    return max(((phase, later - phase) for phase, later in zip(phases, following)), key=lambda gap: gap[1])


def key(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/leadership" % cluster


def remember(topology: Topology, leader: Member, began: float, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> None:
    """Record when `leader` began to lead; `began` is by this process's clock. Without a record, a later restart needs another move."""
    heartbeats = Heartbeats(topology, leader, timeout, clock)
    try:
        sample = heartbeats.listen(first_only=True)
        if sample.ahead is not None:
            etcd = Etcd(leader.etcd, Client(timeout))
            etcd.put(key(topology.cluster), LeadershipStart(leader.host, etcd.status().term, began + sample.ahead).to_json())
    except CallFailed:
        return


def until_tick(topology: Topology, leader: Member, before: float, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> Optional[float]:
    """Return the seconds until `before` seconds before the scheduler's next tick, or None if the ticks aren't known."""
    heartbeats = Heartbeats(topology, leader, timeout, clock)
    try:
        etcd = Etcd(leader.etcd, Client(timeout))
        stored = etcd.get(key(topology.cluster))
        leadership = LeadershipStart.from_json(stored.value) if stored else None
        if leadership is None or (leadership.leader, leadership.term) != (leader.host, etcd.status().term):
            return None
        sample = heartbeats.listen(first_only=True)
    except CallFailed:
        return None
    if sample.ahead is None:
        return None
    age = clock.monotonic() + sample.ahead - leadership.since
    return (-before - age) % TICK if 0 <= age <= OLDEST else None


def last_touch(value: bytes) -> Optional[float]:
    """Return the time of a data node's last heartbeat, in seconds. None if it can't be read.

    It is the third field of HoraeMeta's protobuf message, in milliseconds.
    """
    milliseconds = metadata.number_field(value, 3)
    return None if milliseconds is None else milliseconds / 1000
