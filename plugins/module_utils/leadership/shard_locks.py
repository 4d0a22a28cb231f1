# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The shard locks of data nodes: keys in HoraeMeta's etcd, each with a lease that outlives the process.

A restarted HoraeDB 2.1.0 takes its old lock back (fast reacquire) with the rest of its lease. If less than a quarter is left, it releases the
lock at once, closes a shard that it hasn't opened yet, and panics (`shard not found when closing shard`). This happened in three of three
upgrades, each time with the node's tables unavailable for 9 s. Leases get that old in a normal cluster. They are renewed after each third of
their time, but after a failed renewal, for example during a member's restart, the next attempt comes when a quarter is left. The first renewal
of a new lock comes equally late. Therefore a data node isn't stopped while a lock waits for this attempt, and a longer stop ends its locks.

There is no further attempt. If the connection to the member ends at that moment, the data node closes the shard and panics too. When a member was
rebooted 22 s after the data nodes' start, this happened to two of three nodes, each without its tables for 12.6 s. So no member is stopped then.
"""

from __future__ import annotations

import contextlib
import time
from dataclasses import dataclass
from typing import Callable, Iterator, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock, wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology

# A lease that is renewed after each third of its time always has at least this share left. etcd returns whole seconds.
RENEWED = 2 / 3
ROUNDING = 1.0
# The late attempt comes when a quarter is left, which is 5/12 of the time after the failed renewal. So half of the time is enough to wait.
LATE_TRY = 1 / 4
LATEST = 1 / 2
# Seconds from the check of the locks to the stop of the member, which is the next task. A higher value makes more runs wait.
STOPPED = 3.0
POLL_INTERVAL = 0.5
# Seconds, for an etcd whose leader has just changed.
PATIENCE = 5.0


@dataclass(frozen=True)
class ShardLock:
    """A shard lock. holder: a data node's name. left, granted: seconds of its lease, 0 after its end."""

    holder: str
    lease: int
    left: int
    granted: int

    @property
    def renewed(self) -> bool:
        """True if the lease has as much time left as after regular renewals."""
        return self.left >= self.granted * RENEWED - ROUNDING

    def tried_within(self, seconds: float) -> bool:
        """Return True if the late attempt at a renewal is due within these seconds. A dead node's lock is never renewed."""
        return -ROUNDING <= self.left - self.granted * LATE_TRY <= seconds


def read_lock(etcd: Etcd, root_path: str, cluster: str, shard: int) -> Optional[ShardLock]:
    """Return the lock of a shard, or None if it has none. Raises CallFailed."""
    stored = etcd.get("%s%020d" % (_prefix(root_path, cluster), shard))
    return _lock(etcd, stored.raw, stored.lease) if stored and stored.lease else None


def locks_of(etcd: Etcd, topology: Topology, *nodes: Node) -> Iterator[Tuple[str, ShardLock]]:
    """Yield key and lock for all locks of these data nodes. Raises CallFailed."""
    holders = {node.name for node in nodes}
    for key, stored in etcd.range(_prefix(topology.root_path, topology.cluster)).items():
        if stored.lease and lock_holder(stored.raw) in holders:
            yield key, _lock(etcd, stored.raw, stored.lease)


def wait_until_renewed(topology: Topology, node: Node, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> None:
    """Wait until the data node can be restarted without a panic: mostly 0 s, and at most half of a lock's TTL."""
    _wait_while(lambda lock: not lock.renewed, topology, [node], timeout, clock)


def wait_for_late_renewals(topology: Topology, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> bool:
    """Wait until a member can be stopped without a panic of any data node: mostly 0 s, and rarely more than 4 s. Return True if it waited."""
    return _wait_while(lambda lock: lock.tried_within(STOPPED), topology, topology.nodes, timeout, clock)


def _wait_while(is_late: Callable[[ShardLock], bool], topology: Topology, nodes: Sequence[Node], timeout: float, clock: Clock) -> bool:
    """Wait while a lock is late. This is a precaution: if etcd doesn't answer or nothing is renewed, the restart is no worse than a crash."""

    def first_late(etcd: Etcd) -> Optional[str]:
        return next((key for key, lock in locks_of(etcd, topology, *nodes) if is_late(lock)), None)

    def poll(elapsed: float) -> Optional[str]:
        try:
            return through_any(topology, timeout, first_late)
        except CallFailed as error:
            # A single member may not answer for 2 s after its start, even if it was healthy a moment ago.
            return str(error) if elapsed < PATIENCE else None

    return wait(poll, max((node.lock_ttl for node in nodes), default=0) * LATEST, POLL_INTERVAL, clock=clock).elapsed >= POLL_INTERVAL


def release(topology: Topology, node: Node) -> None:
    """End the locks of a data node whose process is dead, so that its shards can be opened without waiting for the leases.

    In static topology the node itself opens them after its return; in dynamic topology other nodes do, after 14 s instead of
    31 s (measured). A failure is ignored, because the leases end by themselves.
    """
    _release(topology, lambda holder: holder == node.name)


def release_removed(topology: Topology) -> None:
    """End the locks of dead data nodes that have left the inventory. Each election renews their leases, which would delay a recovery by 30 s."""
    _release(topology, lambda holder: bool(holder) and all(holder != node.name for node in topology.nodes))


def _release(topology: Topology, is_dead: Callable[[str], bool]) -> None:
    def revoke(etcd: Etcd) -> None:
        for stored in etcd.range(_prefix(topology.root_path, topology.cluster)).values():
            if stored.lease and is_dead(lock_holder(stored.raw)):
                etcd.revoke(stored.lease)

    with contextlib.suppress(CallFailed):
        through_any(topology, REQUEST_TIMEOUT, revoke, Patience(PATIENCE))


def lock_holder(value: bytes) -> str:
    """Return the data node that a shard lock names, or an empty text if the value can't be read.

    The name is the only field of HoraeDB's protobuf message ShardLockValue.
    """
    try:
        length, offset = metadata.varint(value, 1)
    except IndexError:
        return ""
    name = value[offset : offset + length]
    return name.decode(errors="replace") if value[:1] == b"\n" and len(name) == length else ""


def _prefix(root_path: str, cluster: str) -> str:
    return "%s/%s/shards/" % (root_path, cluster)


def _lock(etcd: Etcd, value: bytes, lease: int) -> ShardLock:
    left, granted = etcd.time_to_live(lease)
    return ShardLock(lock_holder(value), lease, max(left, 0), granted)
