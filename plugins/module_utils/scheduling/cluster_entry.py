# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Create an additional cluster in HoraeMeta. Data nodes with its name can then register."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry, HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.leader import SchedulingRefused


def ensure(leader: HoraeMeta, desired: ClusterEntry, check_mode: bool = False) -> bool:
    """Create the cluster or change its batch size. Return True if anything changes. Raises SchedulingRefused for fixed values, or CallFailed."""
    existing = next((entry for entry in leader.clusters() if entry.name == desired.name), None)
    if existing is None:
        if not check_mode:
            leader.create_cluster(desired)
        return True
    if replace(desired, id=existing.id, batch_size=existing.batch_size) != existing:
        raise SchedulingRefused(
            "the cluster %s has %d nodes, %d shards and %s topology, which can't be changed. Create a new cluster for other values"
            % (existing.name, existing.min_node_count, existing.shard_total, existing.topology_type)
        )
    changed = existing.batch_size != desired.batch_size
    if changed and not check_mode:
        leader.set_topology_type(desired.name, desired.topology_type, desired.batch_size)
    return changed
