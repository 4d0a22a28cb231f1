# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Control how the dynamic scheduler places shards, and whether it may move them.

Only the current leader has these settings; they are lost with a change of leader. In a static cluster, shards must stay with their data.
"""

from __future__ import annotations

import contextlib
from typing import Any, Dict, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import leader
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.leader import SchedulingRefused

# Seconds. A leader that is frozen within 5 s of its election panics, and routing fails for 16 s (measured on 2.1.0).
SETTLED = 10.0
POLL_INTERVAL = 1.0


def at_work(topology: Topology, host: Optional[str], timeout: float) -> Dict[str, Any]:
    """Return the state of the scheduler on the leader `host`: `procedures`, the ids of running changes, and `frozen`.

    A value is None if it can't be read. `frozen` is None in static topology.
    """
    activity: Dict[str, Any] = {"procedures": None, "frozen": None}
    if topology.member(host or "") is not None:
        with contextlib.suppress(CallFailed):
            meta = leader.client_of(topology, str(host), timeout)
            activity["procedures"] = list(meta.procedures(topology.cluster))
            activity["frozen"] = None if topology.static else meta.frozen(topology.cluster)
    return activity


class ShardSchedule:
    """Each method returns True if it changes anything. Raises SchedulingRefused or CallFailed."""

    def __init__(self, topology: Topology, timeout: float, check_mode: bool = False) -> None:
        if topology.static:
            raise SchedulingRefused(
                "the cluster %s has static topology: a shard's data is on its data node's disk and wouldn't move with the shard" % topology.cluster
            )
        self._topology = topology
        self._timeout = timeout
        self._check_mode = check_mode

    def freeze(self, frozen: bool) -> bool:
        meta = self._leader()
        if meta.frozen(self._topology.cluster) == frozen:
            return False
        if not self._check_mode:
            if frozen:
                meta = self._settled_leader()
            meta.freeze(self._topology.cluster, frozen)
        return True

    def allow_others(self, shard: int, others: Optional[int]) -> bool:
        """Limit the number of other shards on this shard's data node. None removes the limit."""
        self._refuse_unknown(shard)
        meta = self._leader()
        affinity = meta.affinities(self._topology.cluster).get(shard)
        if affinity == others:
            return False
        if not self._check_mode:
            if affinity is not None:
                meta.remove_affinity(self._topology.cluster, shard)
            if others is not None:
                meta.add_affinity(self._topology.cluster, shard, others)
        return True

    def _refuse_unknown(self, shard: int) -> None:
        """Refuse unknown shards: HoraeMeta accepts them and then moves the other shards together."""
        if not 0 <= shard < self._topology.shard_total:
            raise ValueError("shard must be between 0 and %d, not %d" % (self._topology.shard_total - 1, shard))

    def _leader(self) -> HoraeMeta:
        return leader.client_of(self._topology, leader.leader_host(self._topology, self._timeout), self._timeout)

    def _settled_leader(self) -> HoraeMeta:
        """Return the leader after it has led for at least SETTLED seconds."""
        host = leader.leader_host(self._topology, self._timeout)

        def poll(elapsed: float) -> Optional[str]:
            current_host = leader.leader_host(self._topology, self._timeout)
            if current_host != host:
                raise SchedulingRefused("HoraeMeta's leader changed from %s to %s. Run the same command again" % (host, current_host))
            return None if elapsed >= SETTLED else "the leader may have been elected a moment ago"

        wait(poll, SETTLED + self._timeout, POLL_INTERVAL)
        return leader.client_of(self._topology, host, self._timeout)
