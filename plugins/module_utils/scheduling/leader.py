# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find HoraeMeta's current leader, for requests that only the leader answers."""

from __future__ import annotations

from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Topology

# Seconds to wait for an election to end.
SETTLE = 20.0


class SchedulingRefused(Failure):
    """The change was refused. The text contains the reason and the remedy."""

    kind = "scheduling.refused"


def leader_host(topology: Topology, timeout: float) -> str:
    """Return the leader's host. Raises SchedulingRefused if there is no leader."""
    return _member_on(topology, settled(topology, timeout, SETTLE).leader).host


def client_of(topology: Topology, host: str, timeout: float) -> HoraeMeta:
    return HoraeMeta(_member_on(topology, host).api, Client(timeout))


def _member_on(topology: Topology, host: Optional[str]) -> Member:
    member = topology.member(host or "")
    if member is None:
        raise SchedulingRefused("HoraeMeta has no leader. Run horaedb.cluster.status")
    return member
