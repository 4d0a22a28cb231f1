# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restore the forgotten shards of a static cluster: write them into the shard map, let a new leader load it, and open them.

Each step can be repeated after a kill. If the map is written but not loaded, the shard keeper or the next repair replaces the leader.
"""

from __future__ import annotations

from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.opening import Opener
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.restart import open_mapped_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import StoredMaps
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored, Plan, shards_are

INTERVAL = 0.1


def stored_maps(topology: Topology, observation: Observation, timeout: float) -> StoredMaps:
    """Return the versions of the shard map in the leader's etcd. Raises NotRestored."""
    leader, cluster = topology.member(observation.leader or ""), observation.cluster
    if leader is None or cluster is None or cluster.entry is None:
        raise NotRestored(transfer.no_leader_reason(topology, observation))
    return StoredMaps(Etcd(leader.etcd, Client(timeout)), topology.root_path, cluster.entry.id)


def restore(topology: Topology, observation: Observation, plan: Plan, timeout: float, request_timeout: float) -> None:
    """Carry out the plan. Raises CallFailed, MapRefused, NotRestored and TransferRefused.

    A shard counts as restored once it is mapped and its data node lists it. It may stay in Opening until its tables are reconciled.
    """
    # All shards, because a former leader that was cut off may have removed more of them in etcd than this leader lacks.
    stored_maps(topology, observation, request_timeout).add(plan.wanted)
    if len(topology.members) == 1:
        handover.request_election(Etcd(topology.members[0].etcd, Client(request_timeout)), topology.root_path)
    else:
        transfer.TransferRequest(topology, "moved", None, request_timeout).execute(transfer.TIMEOUT)
    cure, opener = Cure(topology, request_timeout), Opener(topology.root_path, topology.cluster)

    def poll(elapsed: float) -> Optional[str]:
        current = cure.mark_hung(observe(topology, request_timeout, nodes=list(plan.lost.values()), suspects=cure.suspects))
        view = current.cluster.view if current.cluster else None
        hang = cure.act(current)
        if hang or view is None:
            return hang or "the shard map can't be read: %s" % transfer.no_leader_reason(topology, current)
        unmapped = [shard for shard, name in sorted(plan.wanted.items()) if view.get(shard) != (name,)]
        if unmapped:
            return "%s missing in the shard map of the leader %s" % (shards_are(unmapped), current.leader)
        listed = {(shard, state.host) for state in current.nodes for shard in state.shards or ()}
        absent = ["shard %d isn't open on %s" % place for place in sorted(set(plan.lost.items()) - listed)]
        return "; ".join([*absent, *open_mapped_shards(topology, current, opener, elapsed)]) if absent else None

    waited = wait(poll, timeout, INTERVAL)
    if waited.missing is not None:
        raise NotRestored("some shards aren't restored after %.0f s: %s" % (waited.elapsed, waited.missing))
