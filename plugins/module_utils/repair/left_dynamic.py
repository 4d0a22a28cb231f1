# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""End an interrupted repair of release 0.5.0 or earlier, which set a static cluster's topology type to dynamic for a short time.

A leader that is elected in this state runs the dynamic scheduler, which moves shards away from their data.
"""

from __future__ import annotations

import contextlib
from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import PLAYBOOK, NotRestored

INTERVAL = 0.5
# Seconds. An election takes up to 6 s, or 16 s after the leader was killed.
TIMEOUT = 60.0


def make_static(topology: Topology, batch_size: int, timeout: float) -> str:
    """Set the type to static, and replace a leader that may run the dynamic scheduler. Return the move as text, if any. Raises NotRestored.

    batch_size: must be set together with the type, and a hung leader doesn't return it.
    """
    cure, observations = Cure(topology, timeout), []

    def poll(_elapsed: float) -> Optional[str]:
        observation = cure.mark_hung(observe(topology, timeout, nodes=()))
        observations.append(observation)
        leader, entry = topology.member(observation.leader or ""), observation.cluster.entry if observation.cluster else None
        if leader is None:
            return cure.act(observation) or transfer.no_leader_reason(topology, observation)
        if entry is not None and entry.topology_type == "static":
            return cure.act(observation)
        # Before the cure: a hung leader still accepts this change, and its successor must load the type static.
        with contextlib.suppress(CallFailed):
            HoraeMeta(leader.api, Client(timeout)).set_topology_type(topology.cluster, "static", batch_size)
        return cure.act(observation) or "%s doesn't accept the type static" % leader.host

    waited = wait(poll, TIMEOUT, INTERVAL, times=2)
    if waited.missing is not None:
        raise NotRestored(
            "HORAEMETA STILL HAS THE TOPOLOGY TYPE dynamic FOR THIS STATIC CLUSTER (%s). Don't restart any member: a new leader would move "
            "shards away from their data. As soon as the members answer, run %s, which first sets the type back" % (waited.missing, PLAYBOOK)
        )
    if schedules_dynamically(topology, observations[-1], timeout) is False:
        return ""
    problem = "the topology type is static again, but the leader may run the dynamic scheduler, which moves shards away from their data"
    if len(topology.members) == 1:
        raise NotRestored("%s. Run `systemctl restart horaemeta` on %s now, then %s" % (problem, topology.members[0].host, PLAYBOOK))
    try:
        return "%s to start the static scheduler" % transfer.TransferRequest(topology, "moved", None, timeout).execute(transfer.TIMEOUT).reason
    except transfer.TransferRefused as error:
        raise NotRestored("%s, and its leadership can't be moved: %s. Restart HoraeMeta there as soon as another member can lead" % (problem, error)) from error


def schedules_dynamically(topology: Topology, observation: Observation, timeout: float) -> Optional[bool]:
    """Return True if the dynamic scheduler runs, None if unknown. The metadata may already have another type; only the dynamic scheduler can be frozen."""
    leader = topology.member(observation.leader or "")
    if leader is None:
        return None
    try:
        return HoraeMeta(leader.api, Client(timeout)).schedules_dynamically(topology.cluster)
    except CallFailed:
        return None
