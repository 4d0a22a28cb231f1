# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Set a static cluster's topology type to dynamic for a short time, so that HoraeMeta adds shards to its shard map.

The static scheduler keeps running until the leader changes. A new leader would start the dynamic scheduler, which moves shards
away from their data. So the window is short, it is closed even after a failure, and the leader is watched in the meantime.
"""

from __future__ import annotations

import contextlib
from dataclasses import dataclass
from typing import List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import PLAYBOOK

INTERVAL = 0.5
# Seconds. An election takes up to 6 s, or 16 s after the leader was killed.
CLOSING = 60.0


class NotRestored(Failure):
    """The shards couldn't be restored. The text contains the reason and the remedy."""

    kind = "repair.not_restored"


@dataclass(frozen=True)
class LeaderTerm:
    """A leader and its election. A leader that was elected again has forgotten which scheduler it ran."""

    leader: str
    term: int


class DynamicWindow:
    """The window. `term`: the leader when it was opened, None if unknown. `notes`: receives additional actions.

    `observation`: an earlier cluster state. It has the batch size, which must be set together with the type and which a hung leader doesn't return.
    """

    def __init__(self, topology: Topology, term: Optional[LeaderTerm], notes: List[str], timeout: float, observation: Optional[Observation] = None) -> None:
        self._topology = topology
        self._term = term
        self._notes = notes
        self._timeout = timeout
        self._has_one_member = len(topology.members) == 1
        self._static_requested = False
        self._last_observation = Observation((), ())
        entry = observation.cluster.entry if observation and observation.cluster else None
        self._batch_size: Optional[int] = entry.batch_size if entry else None
        self._cure = Cure(topology, timeout)

    def open(self, observation: Observation) -> None:
        """Set the type to dynamic. Raises CallFailed, although the change may have taken effect."""
        self._set_type(observation, "dynamic")

    def has_new_leader(self, observation: Observation) -> bool:
        """Return True if there was an election since the window was opened. Raises CallFailed."""
        return read_leader_term(self._topology, observation, self._timeout) != self._term

    def moves_shards(self, observation: Observation) -> Optional[bool]:
        return schedules_dynamically(self._topology, observation, self._timeout)

    def close(self) -> None:
        """Set the type back to static and verify it. Raises NotRestored with the action that the operator has to take immediately."""
        waited = wait(self._try_to_close, CLOSING, INTERVAL, times=2)
        if waited.missing is not None:
            raise NotRestored(
                "HORAEMETA STILL HAS THE TOPOLOGY TYPE dynamic FOR THIS STATIC CLUSTER (%s). Don't restart any member: a new leader would move "
                "shards away from their data. As soon as the members answer, run %s, which first sets the type back" % (waited.missing, PLAYBOOK)
            )
        # Later leaders have loaded the type static, so the state that showed it is sufficient.
        is_dynamic = self.moves_shards(self._last_observation)
        try:
            changed = self._term is None or self.has_new_leader(self._last_observation)
        except CallFailed:
            changed = True
        if is_dynamic or (changed and not (self._has_one_member and is_dynamic is False)):
            self._move_leadership(is_dynamic)

    def _try_to_close(self, _elapsed: float) -> Optional[str]:
        observation = self._last_observation = self._cure.mark_hung(observe(self._topology, self._timeout, nodes=()))
        if observation.hung and not self._static_requested:
            # A hung leader still accepts this change, and its successor must load the type static.
            with contextlib.suppress(CallFailed):
                self._set_type(observation, "static")
                self._static_requested = True
        hang_problem = self._cure.act(observation)
        if hang_problem or observation.leader is None:
            return hang_problem or transfer.no_leader_reason(self._topology, observation)
        entry = observation.cluster.entry if observation.cluster else None
        if entry is not None and entry.topology_type == "static" and self._static_requested:
            return None
        # Always send it at least once: the request that opened the window may have taken effect although it failed here.
        try:
            self._set_type(observation, "static")
        except CallFailed as error:
            return str(error)
        self._static_requested = True
        return "the topology type was set to static, but HoraeMeta doesn't report it yet"

    def _set_type(self, observation: Observation, topology_type: str) -> None:
        leader = self._topology.member(observation.leader or "")
        entry = observation.cluster.entry if observation.cluster else None
        self._batch_size = entry.batch_size if entry else self._batch_size
        if leader is None or self._batch_size is None:
            raise CallFailed("HoraeMeta", "has no leader that returns its clusters")
        HoraeMeta(leader.api, Client(self._timeout)).set_topology_type(self._topology.cluster, topology_type, self._batch_size)

    def _move_leadership(self, is_dynamic: Optional[bool]) -> None:
        """Move the leadership: a leader elected in the window runs the dynamic scheduler until the next leader loads the type static."""
        reason = "runs the dynamic scheduler" if is_dynamic else "may run the dynamic scheduler, because there may have been an election during the repair"
        if self._has_one_member:
            only_host = self._topology.members[0].host
            raise NotRestored(
                "the topology type is static again, but HoraeMeta on %s %s, which moves shards away from their data. Restart it now "
                "(systemctl restart horaemeta), then run %s" % (only_host, reason, PLAYBOOK)
            )
        move = transfer.TransferRequest(self._topology, "moved", None, self._timeout)
        try:
            result = move.execute(transfer.TIMEOUT)
        except transfer.TransferRefused as error:
            raise NotRestored(
                "the topology type is static again, but the leader %s, which moves shards away from their data, and its leadership can't "
                "be moved: %s. Restart HoraeMeta there as soon as another member can lead" % (reason, error)
            ) from error
        self._notes.append("%s to start the static scheduler: %s %s" % (result.reason, result.before, reason))


def read_leader_term(topology: Topology, observation: Observation, timeout: float) -> LeaderTerm:
    """Raises CallFailed."""
    leader = topology.member(observation.leader or "")
    if leader is None:
        raise CallFailed("HoraeMeta", "has no leader that all members agree on")
    return LeaderTerm(leader.host, Etcd(leader.etcd, Client(timeout)).status().term)


def schedules_dynamically(topology: Topology, observation: Observation, timeout: float) -> Optional[bool]:
    """Return True if the dynamic scheduler runs, None if unknown. The metadata may already have another type; only the dynamic scheduler can be frozen."""
    leader = topology.member(observation.leader or "")
    if leader is None:
        return None
    try:
        return HoraeMeta(leader.api, Client(timeout)).schedules_dynamically(topology.cluster)
    except CallFailed:
        return None
