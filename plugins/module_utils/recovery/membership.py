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
    seen = settled(topology, timeout, SETTLE)
    listed = seen.etcd_members or ()
    entry = next((one for one in listed if name in (one.name, "%x" % one.id)), None)
    if entry is None and seen.lives:
        return False
    if any(member.name == name for member in topology.members):
        raise MembershipRefused("%s is still in the inventory. Remove its host from the group horaemeta and run the same command again" % name)
    lost = _lost_quorum(seen, len(listed) - 1 if entry else len(topology.members))
    others = [one.name or "%x" % one.id for one in listed if one is not entry and not any(one.is_at(member) for member in topology.members)]
    if lost and seen.lives and others:
        # The quorum includes members that aren't in the inventory, so their state is unknown.
        raise MembershipRefused(
            "%s is missing from the inventory as well, and the remaining members are no quorum. Put the running hosts back into the group horaemeta "
            "and remove one member in each run: horaedb.cluster.remove_member -e horaemeta_remove=%s" % (" and ".join(others), name)
        )
    if lost:
        raise MembershipRefused(lost)
    if entry is None or check_mode:
        return entry is not None
    _move_leadership(topology, seen, entry, timeout)
    through_any(topology, timeout, lambda etcd: _remove(etcd, entry.id), Patience())
    return True


def _remove(etcd: Etcd, member_id: int) -> None:
    """Do nothing if the member is already removed."""
    if any(one.id == member_id for one in etcd.members()):
        etcd.remove_member(member_id)


def _move_leadership(topology: Topology, seen: Observation, entry: EtcdMember, timeout: float) -> None:
    """Move the leadership to another member first: a planned election costs one failed query, an unplanned one several seconds."""
    successor = next(topology.member(one.host) for one in seen.members if one.voting)

    def leads(_elapsed: float) -> Optional[str]:
        leader = through_any(topology, timeout, lambda etcd: etcd.status(), Patience()).leader_id
        return "%s still leads" % entry.name if leader == entry.id else None

    if successor is None or leads(0) is None:
        return
    listed = through_any(topology, timeout, lambda etcd: etcd.members(), Patience())
    name = next((one.name for one in listed if one.is_at(successor)), successor.name)
    # HoraeMeta's port is the same on every member.
    address = urlsplit(entry.client_urls[0]).hostname
    HoraeMeta(Place("http://%s:%d" % (address, successor.http_port)), Client(timeout)).move_leader(name)
    waited = wait(leads, SETTLE, INTERVAL)
    if waited.missing:
        raise MembershipRefused("%s after %.0f s. Run the same command again" % (waited.missing, SETTLE))


def _lost_quorum(seen: Observation, others: int) -> Optional[str]:
    """Return why the other members are no quorum, or None. others: their number in the member list."""
    voting = sum(member.voting for member in seen.members)
    if seen.lives and voting > others // 2:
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
            raise ValueError("host %s has no HoraeMeta member; the members are on %s" % (host, ", ".join(one.host for one in topology.members)))
        self._topology = topology
        self._member: Member = member
        self._timeout = timeout

    def joined(self) -> Joined:
        """Return how far the member has joined. Raise MembershipRefused if it hasn't and may not be removed from the list. A healthy member has joined."""
        seen = settled(self._topology, self._timeout, SETTLE)
        entry = self._entry(seen)
        # A learner that doesn't answer may have lost its data again. It has no vote, so it can safely join again.
        if entry is not None and entry.learner and any(one.learner and one.host == self._member.host for one in seen.members):
            return Joined.LEARNER
        if any(one.voting and one.host == self._member.host for one in seen.members):
            return Joined.VOTING
        seen = self._with_a_quorum()
        if self._entry(seen) is None:
            self._refuse_to_grow_without_margin(seen)
        return Joined.NOT_YET

    def _with_a_quorum(self) -> Observation:
        """Wait for a quorum, because a newly promoted member counts before it is healthy. Raise MembershipRefused if there is none."""
        seen = Observation((), ())

        def look(_elapsed: float) -> Optional[str]:
            nonlocal seen
            seen = settled(self._topology, self._timeout, SETTLE)
            entry, others = self._entry(seen), len(self._topology.members) - 1
            if seen.etcd_members is not None:
                others = sum(entry is None or one.id != entry.id for one in seen.etcd_members)
            return _lost_quorum(seen, others)

        lost = wait(look, MOMENT, INTERVAL).missing
        if lost:
            raise MembershipRefused(lost)
        return seen

    def _refuse_to_grow_without_margin(self, seen: Observation) -> None:
        """Refuse another member while one is down: the quorum grows, the dead member counts, and none of the others could be restarted."""
        listed = seen.etcd_members or ()
        healthy = {member.host for member in seen.members if member.voting}
        dead = [one.name for one in listed if not any(one.is_at(member) for member in self._topology.members if member.host in healthy)]
        if dead and len(healthy) < (len(listed) + 1) // 2 + 1:
            one, new = dead[0], self._member.name
            raise MembershipRefused(
                "%s is down but still counts for the quorum: with %s there would be %d members, and none could be restarted safely. If %s replaces %s, set the "
                "host of %s to the new address and run horaedb.cluster.replace_member. Otherwise remove %s first: horaedb.cluster.remove_member"
                % (one, new, len(listed) + 1, new, one, one, one)
            )

    def join(self) -> None:
        """Remove the member from the list if it is there, and add it as a learner."""
        entry = self._entry(settled(self._topology, self._timeout, SETTLE))

        def exchange(etcd: Etcd) -> None:
            listed = etcd.members()
            if entry is not None and any(one.id == entry.id for one in listed):
                etcd.remove_member(entry.id)
            if not any(self._member.peer_url in one.peer_urls for one in etcd.members()):
                etcd.add_learner(self._member.peer_url)

        # etcd refuses a change within 5 s of another, and while a member is about to lead.
        through_any(self._topology, self._timeout, exchange, Patience())

    def has_current_address(self) -> bool:
        """Return True if the member list has the member's address from the inventory."""
        return any(self._member.peer_url in one.peer_urls for one in self._listed())

    def update_address(self) -> None:
        """Change the member's address in the list. It listens there after its next restart; existing connections continue until then."""
        try:
            number = Etcd(self._member.etcd, Client(self._timeout)).status().member_id
        except CallFailed:
            # The member is stopped, so it is found by its name, which only changes with its next start.
            number = next((one.id for one in self._listed() if one.name == self._member.name), 0)
        if not any(one.id == number for one in self._listed()):
            raise MembershipRefused(
                "the member list has no %s, so its address can't be changed. Restore the former horaemeta_node_name until the move is complete"
                % self._member.name
            )
        through_any(self._topology, self._timeout, lambda etcd: etcd.update_member(number, self._member.peer_url), Patience())

    def _listed(self) -> Tuple[EtcdMember, ...]:
        return through_any(self._topology, self._timeout, lambda etcd: etcd.members(), Patience())

    def initial_cluster(self) -> str:
        """Return etcd's initial-cluster for this host: all members in the current list, even if the inventory has others."""
        listed = self._listed()
        others = ["%s=%s" % (entry.name, entry.peer_urls[0]) for entry in listed if entry is not self._entry_in(listed)]
        return ",".join([*others, "%s=%s" % (self._member.name, self._member.peer_url)])

    def promote(self, timeout: float) -> float:
        """Promote the learner as soon as it is in sync. Return the seconds that this took."""

        def missing(_elapsed: float) -> Optional[str]:
            seen = settled(self._topology, self._timeout, 0)
            entry = self._entry(seen)
            if entry is not None and not entry.learner:
                return None
            leader = self._topology.member(seen.leader or "")
            if entry is None or leader is None:
                return "%s is no learner, or the cluster has no leader" % self._member.host
            try:
                HoraeMeta(leader.api, Client(self._timeout)).promote_learner(self._member.name)
            except CallFailed as error:
                return str(error)
            return None

        waited = wait(missing, timeout, INTERVAL)
        if waited.missing is not None:
            raise MembershipRefused(
                "HoraeMeta on %s isn't in sync after %.0f s: %s. Check its log and run the same command again"
                % (self._member.host, timeout, waited.missing)
            )
        return waited.elapsed

    def _entry(self, seen: Observation) -> Optional[EtcdMember]:
        return self._entry_in(seen.etcd_members or ())

    def _entry_in(self, listed: Tuple[EtcdMember, ...]) -> Optional[EtcdMember]:
        """Find the member by its address, or by its name if the address has changed."""
        by_url = next((one for one in listed if self._member.peer_url in one.peer_urls), None)
        return by_url or next((one for one in listed if one.name == self._member.name), None)
