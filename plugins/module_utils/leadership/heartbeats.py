# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the moment for a planned move of the leadership, from the data nodes' heartbeats.

A heartbeat that arrives while a new leader loads its clusters can deadlock it (hung.py). The leader writes each heartbeat to
etcd, so the arrivals can be read there.
"""

from __future__ import annotations

import time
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


class Heartbeats:
    """The heartbeats of one cluster, read from one member's etcd."""

    def __init__(self, topology: Topology, leader: Member, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> None:
        self._topology = topology
        self._leader = leader
        self._timeout = timeout
        self._clock = clock
        self._prefix = ""
        self.period = longest_period(topology)

    def listen(self) -> List[float]:
        """Return the arrival of each data node's heartbeat within one period, by this process's clock. Raises CallFailed.

        Returns at once if HoraeMeta doesn't write heartbeats to etcd.
        """
        start = self._clock.monotonic()
        previous = self._read()
        read_at = self._clock.monotonic()
        arrivals: Dict[str, float] = {}
        while previous and read_at - start < self.period + 2 * POLL_INTERVAL:
            self._clock.sleep(POLL_INTERVAL)
            now, records = self._clock.monotonic(), self._read()
            for key, stored in records.items():
                if key not in previous or previous[key].revision != stored.revision:
                    arrivals[key] = (read_at + now) / 2
            previous, read_at = records, now
        return list(arrivals.values())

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
        arrivals = heartbeats.listen()
    except CallFailed:
        return None
    if not arrivals:
        return None
    start, length = largest_gap(arrivals, heartbeats.period)
    if length < GAP:
        return None
    clock.sleep((start + AFTER - clock.monotonic()) % heartbeats.period)
    return length


def delay_until_gap(arrivals: List[float], period: float, now: float) -> float:
    """Return the seconds until the next moment that has no heartbeat near it, or 0 if there is none. For a move that can't wait for the largest gap."""
    delays = sorted([0.0, *((arrival + AFTER - now) % period for arrival in arrivals)])
    return next((delay for delay in delays if all(GAP <= (arrival - now - delay) % period <= period - POLL_INTERVAL for arrival in arrivals)), 0.0)


def largest_gap(arrivals: List[float], period: float) -> Tuple[float, float]:
    """Return the start and the length of the longest time without heartbeats, if each repeats after `period`."""
    phases = sorted(arrival % period for arrival in arrivals)
    following = [*phases[1:], phases[0] + period]
    return max(((phase, later - phase) for phase, later in zip(phases, following)), key=lambda gap: gap[1])
