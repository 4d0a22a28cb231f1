# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find data nodes that must be restarted because shards moved between running data nodes.

This happens in dynamic topology when a data node joins or leaves.

HoraeDB 2.1.0 flushes a shard's tables before it closes them, which takes half a second or more. An INSERT that arrives in that time is executed
afterwards. It opens the shard's log in Kafka again, on a node that no longer has the shard. When the shard returns to this process, the process
uses its old state of the log and doesn't replay the writes of other nodes. On the real daemons, each of three clusters that grew from three to
four data nodes and shrank again under a load of 20 rows a second lost one acknowledged row. A restart of the process prevents this.

After a data node has joined, the assignment record shows which nodes gave it their shards. After an absence, the shards are back
on their node, and any other node may have had some of them in the meantime. The record lists those nodes until they are restarted.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Collection, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation, shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment

# Seconds. A new data node got its shards 5 s after its start, at the next tick of HoraeMeta's scheduler. It gets none if there are fewer shards than nodes.
JOINS = 8.0
REMEDY = (
    "%s gave shards to other data nodes while running. Run horaedb.cluster.site to restart it before a data node joins or leaves: "
    "HoraeDB may lose rows of a shard that comes back to the same process"
)


def joining(topology: Topology, observation: Observation) -> Tuple[str, ...]:
    """Return the hosts of data nodes that have no shards yet, although they are new or had shards according to the record."""
    record = observation.cluster.record if observation.cluster else None
    if topology.static or record is None:
        return ()
    current_shards, recorded_owners = shards_by_host(topology, observation), set(record.shards.values())
    return tuple(node.host for node in topology.nodes if not current_shards[node.host] and (node.name not in record.nodes or node.name in recorded_owners))


def gave_away(topology: Topology, observation: Observation) -> Tuple[str, ...]:
    """Return the hosts of data nodes whose recorded shards are on other nodes now. Some may have been restarted since, but a second restart is harmless."""
    cluster = observation.cluster
    if topology.static or cluster is None or cluster.record is None or cluster.view is None:
        return ()
    former_names = {name for shard, name in cluster.record.shards.items() if name not in cluster.view.get(shard, (name,))}
    return tuple(node.host for node in topology.nodes if node.name in former_names)


def gave_back(topology: Topology, observation: Observation, returned: Collection[str] = ()) -> Tuple[str, ...]:
    """Return the hosts of data nodes that the record lists for a restart. returned: hosts whose return isn't recorded yet, but is taken into account."""
    record = observation.cluster.record if observation.cluster else None
    if topology.static or record is None:
        return ()
    to_restart = _with_restarts(topology, record, returned).to_restart
    return tuple(node.host for node in topology.nodes if node.name in to_restart)


def former_owners(topology: Topology, observation: Observation, returned: Collection[str] = ()) -> Tuple[str, ...]:
    """Return the hosts of all data nodes that must be restarted before another one joins or leaves."""
    owner_hosts = {*gave_away(topology, observation), *gave_back(topology, observation, returned)}
    return tuple(node.host for node in topology.nodes if node.host in owner_hosts)


def note_return(topology: Topology, returned: Collection[str], timeout: float, patience: Optional[Patience] = None) -> None:
    """Record that the data nodes on these hosts are back, or will be. The other nodes must then be restarted. Raises CallFailed."""
    if not topology.static and returned:
        assignment.change(topology, lambda record: _with_restarts(topology, record, returned), timeout, patience)


def note_restart(topology: Topology, host: str, timeout: float) -> None:
    """Record that the data node on this host was restarted. Raises CallFailed."""
    names = [node.name for node in topology.nodes if node.host == host]
    assignment.change(topology, lambda record: replace(record, to_restart=tuple(name for name in record.to_restart if name not in names)), timeout)


def _with_restarts(topology: Topology, record: Assignment, returned: Collection[str]) -> Assignment:
    """List the other data nodes for a restart. A new node had no shards that they could have taken, unless it replaces a recorded node or has a new name."""
    inventory_names = {node.name for node in topology.nodes}
    returned_names = {node.name for node in topology.nodes if node.host in returned}
    if not returned_names or (not returned_names & set(record.nodes) and inventory_names.issuperset(record.nodes)):
        return record
    other_names = inventory_names - returned_names
    return replace(record, to_restart=tuple(sorted({*record.to_restart, *other_names} - returned_names)))
