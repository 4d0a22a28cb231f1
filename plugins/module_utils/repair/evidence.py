# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Plan a repair without an assignment record: from the history of the shard map, and the shards on the data nodes' disks."""

from __future__ import annotations

from dataclasses import replace
from typing import Callable, Dict, List, Mapping, NamedTuple, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import MapRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards, static
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import Plan, parse_assignment


class Planned(NamedTuple):
    """proposal: None if the data node of every forgotten shard is known. misplaced: contradictions between the operator's file and the disks."""

    cluster: Observation
    plan: Plan
    proposal: Optional[disk_shards.Proposal]
    misplaced: Sequence[str]


def plan(repair: Repair, disks: Mapping[str, Sequence[int]], accept_proposal: bool, warn: Callable[[str], None]) -> Planned:
    """Plan the repair. A proposal without doubt becomes a part of the plan and of `repair` if the history confirms it, or with accept_proposal."""
    cluster, planned = repair.plan()
    proposal = None
    if planned.unplaced:
        try:
            tables = disk_shards.tables(repair.topology, cluster, planned.unplaced, repair.request_timeout)
        except CallFailed as error:
            warn("the tables of the shards can't be read: %s" % error)
            tables = {}
        history = _read_history(repair, cluster, warn)
        proposal = disk_shards.propose(repair.topology, cluster, planned.unplaced, disks, tables, history)
        if proposal.sure and (accept_proposal or proposal.shards.items() <= history.items()):
            repair.requested = {**repair.requested, **parse_assignment(repair.topology, proposal.shards)}
            cluster, planned = repair.plan()
    misplaced = disk_shards.misplaced({shard: host for shard, host in planned.lost.items() if shard in repair.requested}, disks)
    return Planned(cluster, replace(planned, refusals=(*planned.refusals, *misplaced)), proposal, misplaced)


def _read_history(repair: Repair, cluster: Observation, warn: Callable[[str], None]) -> Dict[int, str]:
    """Return shard -> inventory host of its last data node."""
    try:
        owners = static.stored_maps(repair.topology, cluster, repair.request_timeout).last_owners()
    except (CallFailed, MapRefused) as error:
        warn("the history of the shard map can't be read: %s" % error)
        return {}
    hosts = {node.name: node.host for node in repair.topology.nodes}
    return {shard: hosts[name] for shard, name in owners.items() if name in hosts}


def describe(topology: Topology, planned: Plan, proposal: Optional[disk_shards.Proposal]) -> List[str]:
    if proposal is None:
        return planned.lines(topology)
    return [*planned.lines(topology), "proposal (%s):" % ("sure" if proposal.sure else "in doubt"), *("  " + reason for reason in proposal.reasons)]
