# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Tables whose only copy was on a data node's lost disk.

As long as HoraeMeta lists them, the node's shards stay in Opening permanently. After their removal the shards open, and tables with these names can be
created again. (Measured on 2.1.0: tests/contract/stories/disasters.py.)
"""

from __future__ import annotations

from typing import Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# Seconds to wait for an election to end.
SETTLE = 20.0


class TablesUnknown(Failure):
    """The tables can't be determined. The text contains the reason."""

    kind = "tables.unknown"


class NodeTables:
    """The tables of the data node on `host`, according to the assignment record. Raises TablesUnknown or http.CallFailed."""

    def __init__(self, topology: Topology, host: str, timeout: float) -> None:
        node = topology.node(host)
        if node is None:
            raise ValueError("host %s has no data node; they are on %s" % (host, ", ".join(other.host for other in topology.nodes)))
        if not topology.static:
            raise TablesUnknown("in dynamic topology a data node's disk has no tables. Add another host to the group horaedb and run horaedb.cluster.site")
        observation = settled(topology, timeout, SETTLE)
        leader = topology.member(observation.leader or "")
        if leader is None or observation.cluster is None or observation.cluster.record is None:
            raise TablesUnknown("HoraeMeta has no leader or no assignment record. Run horaedb.cluster.status, then horaedb.cluster.repair")
        self._cluster = topology.cluster
        self._leader = HoraeMeta(leader.api, Client(timeout))
        self.shards = tuple(sorted(shard for shard, node_name in observation.cluster.record.shards.items() if node_name == node.name))

    def names(self) -> Tuple[str, ...]:
        tables = self._leader.tables(self._cluster, self.shards) if self.shards else {}
        return tuple(sorted(table.name for shard in self.shards for table in tables.get(shard, ())))

    def forget(self) -> Tuple[str, ...]:
        """Delete the tables' metadata, which is all that is left of them. Return their names."""
        names = self.names()
        for name in names:
            self._leader.delete_table(self._cluster, name)
        return names
