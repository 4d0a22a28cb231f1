# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rename a static data node. Its address and gRPC port are its name in HoraeMeta.

HoraeMeta treats the renamed node as a new one. While the node is stopped, its shards are removed from the shard map. Then they are forgotten shards, which a
repair restores under the new name (static.py). The stop also revokes the shard locks, which would keep the tables unavailable for 31 s.
"""

from __future__ import annotations

from typing import Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored

# Seconds for an election to end.
SETTLE = 20.0


def rename(topology: Topology, node: Node, timeout: float, check_mode: bool = False) -> Tuple[int, ...]:
    """Unmap the node's shards and return them. Raises NotRestored, or CallFailed if no member answers.

    The assignment record changes last. Until then the operator can restore the inventory's former value.
    """
    observation = settled(topology, timeout, SETTLE)
    cluster, leader = observation.cluster, topology.member(observation.leader or "")
    if leader is None or cluster is None or cluster.view is None or cluster.record is None:
        reason = "; ".join((*cluster.errors, *cluster.record_errors)) if leader and cluster else transfer.no_leader_reason(topology, observation)
        reason = reason or "there is no record of its shards. First run horaedb.cluster.site with its former address, which creates the record"
        raise NotRestored("%s can't be renamed now: %s" % (node.host, reason))
    if not check_mode and any(state.host == node.host and state.reachable for state in observation.nodes):
        raise NotRestored("HoraeDB on %s is running, so it can't be renamed. Stop it first" % node.host)
    mapped = tuple(sorted(shard for shard, names in cluster.view.items() if node.name in names))
    shards = tuple(sorted({*mapped, *(shard for shard, name in cluster.record.shards.items() if name in (node.name, node.own_name))}))
    if check_mode or node.name == node.own_name:
        return shards
    if mapped:
        HoraeMeta(leader.api, Client(timeout)).unmap(topology.cluster, mapped)
    record = cluster.record.rename(node.name, node.own_name)
    if not assignment.write(topology, record, cluster.record_revision, timeout):
        raise NotRestored(assignment.changed_meanwhile(topology.cluster))
    return shards
