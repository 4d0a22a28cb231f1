# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open forgotten shards again, each on the data node that has its data."""

from __future__ import annotations

import enum
from dataclasses import dataclass
from typing import Dict, List, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import OPENING, READY, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import shard_locks, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.dynamic_window import DynamicWindow, NotRestored
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import PLAYBOOK, Places

# Seconds until the next transferLeader request. It always returns success, so it is repeated if the shard isn't reported by then.
RETRY = 3.0
# Seconds without progress, in addition to the TTL of a shard lock, after which the repair gives up.
SLACK = 20.0
# Seconds until a Ready shard must be in the shard map. Heartbeats arrive every 2 s.
REPORTED = 12.0


class _Stage(enum.Enum):
    """The progress of one missing shard."""

    NODE_SILENT = "its node doesn't answer"
    UNREPORTED = "Ready, and not in the view"
    OPENING = "Opening"
    OTHER_STATE = "in another state"
    REQUESTED = "requested"
    LOCKED = "locked"
    REFUSED = "refused"


@dataclass(frozen=True)
class _Shard:
    number: int
    stage: _Stage
    text: str

    def __str__(self) -> str:
        return "shard %d %s" % (self.number, self.text)

    def progress(self) -> Tuple[int, _Stage, str]:
        """Return a value that changes with progress. Another reason for a refusal is no progress."""
        return self.number, self.stage, "" if self.stage is _Stage.REFUSED else self.text


class Reopening:
    """Opens each missing shard on the data node that has its data, until the shard map is complete."""

    def __init__(self, topology: Topology, places: Places, window: DynamicWindow, timeout: float) -> None:
        self._topology = topology
        self._timeout = timeout
        self._wanted = places
        self._window = window
        self._requested_at: Dict[int, float] = {}
        self._ready_since: Dict[int, float] = {}
        self._state: List[Tuple[int, _Stage, str]] = []
        self._progress_at = 0.0
        self._patience = SLACK + max((node.lock_ttl for node in topology.nodes), default=0)

    def poll(self, elapsed: float) -> Optional[str]:
        """Return None once the shard map has all shards. Raises NotRestored if waiting doesn't help."""
        observation = observe(self._topology, self._timeout)
        leader = self._topology.member(observation.leader or "")
        if leader is None:
            return transfer.no_leader_reason(self._topology, observation)
        try:
            leader_changed = self._window.has_new_leader(observation) or self._window.moves_shards(observation)
        except CallFailed as error:
            return str(error)
        if leader_changed:
            raise NotRestored("HoraeMeta's leader changed during the repair. Run it again: %s" % PLAYBOOK)
        view = observation.cluster.view if observation.cluster else None
        if view is None:
            return "the shard map can't be read"
        missing = {shard: name for shard, name in self._wanted.items() if name not in view.get(shard, ())}
        for shard in sorted(missing):
            if view.get(shard):
                details = (shard, view[shard][0], missing[shard])
                raise NotRestored("shard %d was mapped to %s during the repair, but belongs to %s" % details)
        shards = [_Shard(shard, *self._advance(observation, leader, shard, name, elapsed)) for shard, name in sorted(missing.items())]
        self._check_progress(shards, elapsed)
        return "; ".join(map(str, shards)) or None

    def _check_progress(self, shards: List[_Shard], elapsed: float) -> None:
        state = [shard.progress() for shard in shards]
        if state != self._state:
            self._state, self._progress_at = state, elapsed
        opening = any(shard.stage is _Stage.OPENING for shard in shards)
        if shards and not opening and elapsed - self._progress_at > self._patience:
            raise NotRestored("no progress for %.0f s: %s" % (self._patience, "; ".join(map(str, shards))))

    def _advance(self, observation: Observation, leader: Member, shard: int, name: str, elapsed: float) -> Tuple[_Stage, str]:
        """Take one step for one shard. Return its stage and a description."""
        node = self._topology.node_named(name)
        state = observation.node(node.host) if node else None
        if node is None or state is None or state.shards is None:
            return _Stage.NODE_SILENT, "is waiting: its data node %s doesn't answer" % name
        status = state.shards.get(shard)
        if status == READY:
            since = self._ready_since.setdefault(shard, elapsed)
            if elapsed - since > REPORTED and shard not in self._requested_at:
                details = (shard, node.host)
                raise NotRestored("shard %d was already open on %s before the repair. Restart HoraeDB there, then run the repair again" % details)
            return _Stage.UNREPORTED, "is Ready on %s, but not in the shard map yet" % node.host
        self._ready_since.pop(shard, None)
        if status is not None:
            return _Stage.OPENING if status == OPENING else _Stage.OTHER_STATE, "is %s on %s" % (status, node.host)
        if elapsed - self._requested_at.get(shard, -RETRY) < RETRY:
            return _Stage.REQUESTED, "was requested on %s" % node.host
        lock_problem = self._lock_problem(leader, node, shard)
        if lock_problem:
            return _Stage.LOCKED, lock_problem
        self._requested_at[shard] = elapsed
        try:
            HoraeMeta(leader.api, Client(self._timeout)).transfer_shard(self._topology.cluster, shard, name)
        except CallFailed as error:
            return _Stage.REFUSED, "is refused: %s" % error
        return _Stage.REQUESTED, "was requested on %s" % node.host

    def _lock_problem(self, leader: Member, node: Node, shard: int) -> Optional[str]:
        """Return why the shard's lock prevents the opening, or None. A node panics if it takes over its former lock shortly before the lock expires."""
        try:
            lock = shard_locks.read_lock(Etcd(leader.etcd, Client(self._timeout)), self._topology, shard)
        except CallFailed:
            # Continue without this precaution: after a panic the node is back within a second, and the request is repeated.
            return None
        if lock is None or not lock.granted:
            return None
        # Also wait for an expired lease: etcd deletes its key up to a second later.
        if lock.holder != node.name:
            return "is locked by %s" % lock.holder
        return "is locked by the former process on %s" % node.host if lock.left < lock.granted / 2 else None
