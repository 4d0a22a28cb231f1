# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Remove a member from a running cluster's member list, and add it again.

It joins as a learner, which doesn't count for the quorum while it catches up. etcd refuses to start a known member from an empty
directory, so a member that has lost its disk must join again.
"""

from __future__ import annotations

import enum
from typing import Optional, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Place, Topology

# Seconds. An election takes 4 to 6 s, or 16 s if the leader key of a dead leader has to expire first.
SETTLE = 20.0
INTERVAL = 1.0
# Seconds until a newly promoted member reports a quorum.
MOMENT = 15.0


class Joined(enum.Enum):
    """How far a joining member has come."""

    NOT_YET = "not yet"
    LEARNER = "as a learner"
    VOTING = "with its vote"


class MembershipRefused(Failure):
    """The member list can't be changed, or the new member isn't in sync. The text contains the reason and the remedy."""

    kind = "membership.refused"


def remove(topology: Topology, name: str, timeout: float, check_mode: bool = False) -> bool:
    """Remove a member that is no longer in the inventory. Return True if it was in the member list.

    name: for a member that never started, etcd's id in hexadecimal.

    Raises MembershipRefused, or CallFailed if no other member answers.
    """
    observation = settled(topology, timeout, SETTLE)
    entries = observation.etcd_members or ()
    entry = next((candidate for candidate in entries if name in (candidate.name, "%x" % candidate.id)), None)
    if entry is None and observation.is_running:
        return False
    if any(member.name == name for member in topology.members):
        raise MembershipRefused("%s is still in the inventory. Remove its host from the group horaemeta and run the same command again" % name)
    quorum_problem = _quorum_problem(observation, len(entries) - 1 if entry else len(topology.members))
    others = [other.name or "%x" % other.id for other in entries if other is not entry and not any(other.is_at(member) for member in topology.members)]
    if quorum_problem and observation.is_running and others:
        # The quorum includes members that aren't in the inventory, so their state is unknown.
        raise MembershipRefused(
            "%s is missing from the inventory as well, and the remaining members are no quorum. Put the running hosts back into the group horaemeta "
            "and remove one member in each run: horaedb.cluster.remove_member -e horaemeta_remove=%s" % (" and ".join(others), name)
        )
    if quorum_problem:
        raise MembershipRefused(quorum_problem)
    if entry is None or check_mode:
        return entry is not None
    _move_leadership(topology, observation, entry, timeout)
    through_any(topology, timeout, lambda etcd: _remove(etcd, entry.id), Patience())
    return True


def _remove(etcd: Etcd, member_id: int) -> None:
    """Do nothing if the member is already removed."""
    if any(member.id == member_id for member in etcd.members()):
        etcd.remove_member(member_id)


def _move_leadership(topology: Topology, observation: Observation, entry: EtcdMember, timeout: float) -> None:
    """Move the leadership to another member first: a planned election costs one failed query, an unplanned one several seconds."""
    successor = next(topology.member(member.host) for member in observation.members if member.voting)

    def poll_leader(_elapsed: float) -> Optional[str]:
        leader = through_any(topology, timeout, lambda etcd: etcd.status(), Patience()).leader_id
        return "%s still leads" % entry.name if leader == entry.id else None

    if successor is None or poll_leader(0) is None:
        return
    entries = through_any(topology, timeout, lambda etcd: etcd.members(), Patience())
    name = next((candidate.name for candidate in entries if candidate.is_at(successor)), successor.name)
    # HoraeMeta's port is the same on every member.
    address = urlsplit(entry.client_urls[0]).hostname
    HoraeMeta(Place("http://%s:%d" % (address, successor.http_port)), Client(timeout)).move_leader(name)
    waited = wait(poll_leader, SETTLE, INTERVAL)
    if waited.missing:
        raise MembershipRefused("%s after %.0f s. Run the same command again" % (waited.missing, SETTLE))


def _quorum_problem(observation: Observation, others: int) -> Optional[str]:
    """Return why the other members are no quorum, or None. others: their number in the member list."""
    voting = sum(member.voting for member in observation.members)
    if observation.is_running and voting > others // 2:
        return None
    return (
        "%d of %d other members are healthy, which is no quorum. Repair one of them first. "
        "If they are lost permanently, run horaedb.cluster.restore" % (voting, others)
    )


class Membership:
    """The membership of the member on `host`. Every method raises MembershipRefused, or CallFailed if no other member answers."""

    def __init__(self, topology: Topology, host: str, timeout: float) -> None:
        member = topology.member(host)
        if member is None:
            raise ValueError("host %s has no HoraeMeta member; the members are on %s" % (host, ", ".join(member.host for member in topology.members)))
        self._topology = topology
        self._member: Member = member
        self._timeout = timeout

    def joined(self) -> Joined:
        """Return how far the member has joined. Raise MembershipRefused if it hasn't and may not be removed from the list. A healthy member has joined."""
        observation = settled(self._topology, self._timeout, SETTLE)
        entry = self._entry(observation)
        # A learner that doesn't answer may have lost its data again. It has no vote, so it can safely join again.
        if entry is not None and entry.learner and any(member.learner and member.host == self._member.host for member in observation.members):
            return Joined.LEARNER
        if any(member.voting and member.host == self._member.host for member in observation.members):
            return Joined.VOTING
        observation = self._with_a_quorum()
        if self._entry(observation) is None:
            self._refuse_to_grow_without_margin(observation)
        return Joined.NOT_YET

    def _with_a_quorum(self) -> Observation:
        """Wait for a quorum, because a newly promoted member counts before it is healthy. Raise MembershipRefused if there is none."""
        observation = Observation((), ())

        def poll(_elapsed: float) -> Optional[str]:
            nonlocal observation
            observation = settled(self._topology, self._timeout, SETTLE)
            entry, others = self._entry(observation), len(self._topology.members) - 1
            if observation.etcd_members is not None:
                others = sum(entry is None or other.id != entry.id for other in observation.etcd_members)
            return _quorum_problem(observation, others)

        quorum_problem = wait(poll, MOMENT, INTERVAL).missing
        if quorum_problem:
            raise MembershipRefused(quorum_problem)
        return observation

    def _refuse_to_grow_without_margin(self, observation: Observation) -> None:
        """Refuse another member while one is down: the quorum grows, the dead member counts, and none of the others could be restarted."""
        entries = observation.etcd_members or ()
        healthy = {member.host for member in observation.members if member.voting}
        dead = [other.name for other in entries if not any(other.is_at(member) for member in self._topology.members if member.host in healthy)]
        if dead and len(healthy) < (len(entries) + 1) // 2 + 1:
            dead_name, new = dead[0], self._member.name
            raise MembershipRefused(
                "%s is down but still counts for the quorum: with %s there would be %d members, and none could be restarted safely. If %s replaces %s, set the "
                "host of %s to the new address and run horaedb.cluster.replace_member. Otherwise remove %s first: horaedb.cluster.remove_member"
                % (dead_name, new, len(entries) + 1, new, dead_name, dead_name, dead_name)
            )

    def join(self) -> None:
        """Remove the member from the list if it is there, and add it as a learner."""
        entry = self._entry(settled(self._topology, self._timeout, SETTLE))

        def exchange(etcd: Etcd) -> None:
            entries = etcd.members()
            if entry is not None and any(other.id == entry.id for other in entries):
                etcd.remove_member(entry.id)
            if not any(self._member.peer_url in other.peer_urls for other in etcd.members()):
                etcd.add_learner(self._member.peer_url)

        # etcd refuses a change within 5 s of another, and while a member is about to lead.
        through_any(self._topology, self._timeout, exchange, Patience())

    def has_current_address(self) -> bool:
        """Return True if the member list has the member's address from the inventory."""
        return any(self._member.peer_url in entry.peer_urls for entry in self._member_list())

    def update_address(self) -> None:
        """Change the member's address in the list. It listens there after its next restart; existing connections continue until then."""
        try:
            member_id = Etcd(self._member.etcd, Client(self._timeout)).status().member_id
        except CallFailed:
            # The member is stopped, so it is found by its name, which only changes with its next start.
            member_id = next((candidate.id for candidate in self._member_list() if candidate.name == self._member.name), 0)
        if not any(entry.id == member_id for entry in self._member_list()):
            raise MembershipRefused(
                "the member list has no %s, so its address can't be changed. Restore the former horaemeta_node_name until the move is complete"
                % self._member.name
            )
        through_any(self._topology, self._timeout, lambda etcd: etcd.update_member(member_id, self._member.peer_url), Patience())

    def _member_list(self) -> Tuple[EtcdMember, ...]:
        return through_any(self._topology, self._timeout, lambda etcd: etcd.members(), Patience())

    def initial_cluster(self) -> str:
        """Return etcd's initial-cluster for this host: all members in the current list, even if the inventory has others."""
        entries = self._member_list()
        others = ["%s=%s" % (entry.name, entry.peer_urls[0]) for entry in entries if entry is not self._entry_in(entries)]
        return ",".join([*others, "%s=%s" % (self._member.name, self._member.peer_url)])

    def promote(self, timeout: float) -> float:
        """Promote the learner as soon as it is in sync. Return the seconds that this took."""

        def try_promote(_elapsed: float) -> Optional[str]:
            observation = settled(self._topology, self._timeout, 0)
            entry = self._entry(observation)
            if entry is not None and not entry.learner:
                return None
            leader = self._topology.member(observation.leader or "")
            if entry is None or leader is None:
                return "%s is no learner, or the cluster has no leader" % self._member.host
            try:
                HoraeMeta(leader.api, Client(self._timeout)).promote_learner(self._member.name)
            except CallFailed as error:
                return str(error)
            return None

        waited = wait(try_promote, timeout, INTERVAL)
        if waited.missing is not None:
            raise MembershipRefused(
                "HoraeMeta on %s isn't in sync after %.0f s: %s. Check its log and run the same command again"
                % (self._member.host, timeout, waited.missing)
            )
        return waited.elapsed

    def _entry(self, observation: Observation) -> Optional[EtcdMember]:
        return self._entry_in(observation.etcd_members or ())

    def _entry_in(self, entries: Tuple[EtcdMember, ...]) -> Optional[EtcdMember]:
        """Find the member by its address, or by its name if the address has changed."""
        by_url = next((candidate for candidate in entries if self._member.peer_url in candidate.peer_urls), None)
        return by_url or next((candidate for candidate in entries if candidate.name == self._member.name), None)
