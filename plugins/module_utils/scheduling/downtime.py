# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The effect of a planned downtime on the placement of shards."""

from __future__ import annotations

from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import downtime


def record_downtime(topology: Topology, host: str, record: Optional[downtime.Downtime], timeout: float) -> Optional[downtime.Downtime]:
    """Record a downtime, or its end if `record` is None. Return the previous record.

    The nodes that took over the shards are recorded first, so that an interrupted run repeats both steps.
    """
    shards_return = record is None and not topology.static and downtime.read_downtime(topology, host, timeout) is not None
    if shards_return and any(node.reachable for node in observe(topology, timeout, (), [host], cluster=False).nodes):
        moved_shards.note_return(topology, [host], timeout, Patience())
    return downtime.change(topology, host, record, timeout)
