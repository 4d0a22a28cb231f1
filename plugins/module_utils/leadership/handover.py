# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The steps that take the leadership from a member, for the modules and the shard keeper."""

from __future__ import annotations

import contextlib
from dataclasses import dataclass
from typing import Callable, Iterable, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import AnyPlace, BadAnswer, CallFailed, Client, TimedOut
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import SYNC_SLACK

# Seconds after the start of a hang until the member is killed even if etcd loses its quorum for about 20 s. A restarted member is back
# after 4 s. After 10 s the hung member's inspector may delete shards from the shard map in etcd, because it receives no heartbeats.
SPARED = 8.0
# Seconds after its start in which the keeper doesn't kill a member, because the process may have just replaced the hung process.
YOUNG = 3.0

# Status of etcd's gateway for a lease that has ended.
NOT_FOUND = 404


@dataclass(frozen=True)
class Candidate:
    """A member that answers and doesn't lead. `voting` implies a healthy etcd. `applied`: its position in etcd's log."""

    name: str
    voting: bool
    hung: bool
    applied: int
    reports_leader: bool


def successors(candidates: Iterable[Candidate], leader_applied: int) -> List[str]:
    """Return the names of the members that vote, are in sync and don't hang.

    Members that report no leader are the last resort: a member whose host has a new address can't read the leader key, and then can't lead.
    """
    eligible = [member for member in candidates if member.voting and not member.hung and leader_applied - member.applied <= SYNC_SLACK]
    return [member.name for member in eligible if member.reports_leader] or [member.name for member in eligible]


def request_move(api: AnyPlace, etcd: AnyPlace, target: str, is_target: Callable[[EtcdMember], bool], client: Callable[[], Client]) -> None:
    """Request the leader at `api` and `etcd` to hand over. Raises CallFailed. Look up the leader afterwards, whatever the answer was.

    is_target: finds the target in etcd's list, because a renamed member keeps its old name until its restart. client: called for each request.
    """
    entry: Optional[EtcdMember] = None
    with contextlib.suppress(CallFailed):
        entry = next(filter(is_target, Etcd(etcd, client()).members()), None)
    try:
        HoraeMeta(api, client()).move_leader(entry.name if entry else target)
    except TimedOut:
        # A leader that can't reach its own advertised address never answers HoraeMeta's request.
        fallback = client()
        if entry is None or not fallback.left():
            raise
        Etcd(etcd, fallback).move_leader(entry.id)


def request_election(etcd: Etcd, root_path: str) -> None:
    """Make a single member load its clusters again, without a restart. It serves until its lease would have ended, at most 10 s. Raises CallFailed."""
    key = etcd.get(metadata.leader_key(root_path))
    if key is not None:
        revoke_lease(etcd, key.lease)


def revoke_lease(etcd: Etcd, lease: int) -> None:
    """Delete a key, such as the leader key, by revoking its lease. A newer key has another lease and stays. Raises CallFailed."""
    try:
        etcd.revoke(lease)
    except BadAnswer as error:
        # The lease has just ended, or another process has revoked it.
        if error.status != NOT_FOUND:
            raise
