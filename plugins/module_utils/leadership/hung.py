# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""End the outage of a hung leader from any host. health/stalls.py detects hangs that only show over time.

HoraeMeta 2.1.0 takes the lock of its clusters for writing when it is elected, and a heartbeat takes the same lock for reading
twice, one inside the other. A heartbeat that waits while the clusters are loaded deadlocks the new leader permanently: every table
is unreachable, although etcd and HoraeMeta report a healthy member, and SIGTERM doesn't end it. Moving the leadership still works
and ends the outage. The member itself has to be killed on its host (module meta_leader with state=cured, or the shard keeper).
"""

from __future__ import annotations

import time
from typing import Callable, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import LeaderProbe, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.stalls import Stalls, etcd_leader
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Topology

# Each cure is an election, which may hang as well. More hangs in one wait have another cause.
MOVES = 5

# Seconds. The shard keeper kills a hung member on its host within 4 s (measured). The leadership moves at once, so tables are available in the meantime.
KEEPERS = 8.0


class Cure:
    """End the outage of a hung leader, with one step for each observation.

    A step moves the leadership, or revokes the lease of a leader key that doesn't name etcd's leader. Members would wait for
    the end of this lease, up to 10 s, and each change of etcd's leader gives the lease its full time again.
    """

    def __init__(self, topology: Topology, timeout: float = REQUEST_TIMEOUT, clock: Clock = time) -> None:
        self._topology = topology
        self._timeout = timeout
        self._stalls = Stalls(clock)
        self._moves = 0
        # Hosts of the members that hung in the last observation, for observe().
        self.suspects: Tuple[str, ...] = ()

    def mark_hung(self, observation: Observation) -> Observation:
        """Mark members that hang according to this and the previous observations. Call this once for each observation of a wait."""
        observation = self._stalls.note(observation)
        self.suspects = tuple(member.host for member in observation.members if member.routed is LeaderProbe.SILENT)
        return observation

    def act(self, observation: Observation, is_preferred: Callable[[str], bool] = lambda _host: True) -> Optional[str]:
        """Take the next step on an observation from mark_hung(). Return a sentence about it, or None if there was nothing to do.

        is_preferred: returns True if a host is preferred as the next leader.
        """
        leader_state = etcd_leader(observation)
        member = self._topology.member(leader_state.host) if leader_state else None
        if leader_state is None or member is None:
            return None
        if leader_state.hung:
            return self._hand_over(observation, member, is_preferred)
        return self._release(member) if observation.leader is None else None

    def _hand_over(self, observation: Observation, leader: Member, is_preferred: Callable[[str], bool]) -> Optional[str]:
        target = successor(self._topology, observation, leader.host, is_preferred)
        if target is None or self._moves >= MOVES:
            return None
        self._moves += 1
        try:
            request_transfer(leader, target, self._timeout)
        except CallFailed as error:
            return "%s hangs, and couldn't hand its leadership to %s: %s" % (leader.host, target.host, error)
        return "%s hangs, and received a request to move its leadership to %s" % (leader.host, target.host)

    def _release(self, leader: Member) -> Optional[str]:
        try:
            holder = release_leader_key(self._topology, leader, self._timeout)
        except CallFailed as error:
            return "the leader key couldn't be released: %s" % error
        return "the leader key named %s, which doesn't lead, and was released" % holder if holder else None


def keeper_delay(topology: Topology, hung: Sequence[str]) -> float:
    """Return the seconds that the shard keepers need to kill the hung members; 0 if one of these members has no keeper."""
    return KEEPERS if all(member.keeper_port for member in topology.members if member.host in hung) else 0.0


def successor(
    topology: Topology, observation: Observation, leader_host: str, is_preferred: Callable[[str], bool] = lambda _host: True
) -> Optional[Member]:
    """Choose a member that can take over, if possible a preferred member. Return None if there is no such member."""
    leader_state = observation.member(leader_host)
    others = [state for state in observation.members if state.host != leader_host and state.reachable]
    candidates = [handover.Candidate(state.host, state.voting, state.hung, state.applied or 0, state.leader is not None) for state in others]
    hosts = handover.successors(candidates, (leader_state.applied or 0) if leader_state else 0)
    return topology.member(next(filter(is_preferred, hosts), hosts[0])) if hosts else None


def request_transfer(leader: Member, target: Member, timeout: float) -> None:
    """Request a move of the leadership. Raises CallFailed. Look up the leader afterwards, whatever the answer was."""
    handover.request_move(leader.api, leader.etcd, target.name, lambda entry: entry.is_at(target), lambda: Client(timeout))


def release_leader_key(topology: Topology, leader: Member, timeout: float) -> Optional[str]:
    """Revoke the lease of the leader key if it doesn't name `leader`, which leads etcd. Return the host that it named, else None.

    This is safe, because only etcd's leader can lead HoraeMeta. Raises CallFailed.
    """
    etcd = Etcd(leader.etcd, Client(timeout))
    stored = etcd.get(metadata.leader_key(topology.root_path))
    if stored is None or not stored.lease or _is_key_of(stored.raw, leader):
        return None
    handover.revoke_lease(etcd, stored.lease)
    return next((member.host for member in topology.members if _is_key_of(stored.raw, member)), "a member that the inventory doesn't have")


def _is_key_of(value: bytes, member: Member) -> bool:
    """Return True if the leader key names this member. It contains the member's URL as a protobuf text, which begins with its length."""
    urls = [url.encode() for url in (member.client_url, member.former_client_url) if url]
    return any(bytes([len(url)]) + url in value for url in urls)
