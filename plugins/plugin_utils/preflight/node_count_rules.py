# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the number of hosts in the inventory. live_rules.py compares the node count with a running cluster."""

from __future__ import annotations

from typing import Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.placement_rules import hosts_of


@rule("inventory.members")
def no_members(topology: Topology) -> Faults:
    if not topology.members:
        yield (), "the inventory has no HoraeMeta member.", "Add hosts to the group horaemeta (variable horaemeta_group)."


@rule("inventory.nodes")
def no_nodes(topology: Topology) -> Faults:
    if not topology.nodes:
        yield (), "the inventory has no HoraeDB data node.", "Add hosts to the group horaedb (variable horaedb_group)."


@rule("count.static")
def static_count(topology: Topology) -> Faults:
    """Require the exact number of data nodes. If the count is too low, the last nodes stay empty; if it is too high, no shard is ever assigned (measured)."""
    if topology.static:
        yield from _wrong_counts(topology, [m.node_count for m in topology.members if m.node_count != len(topology.nodes)], "must be")


@rule("count.dynamic")
def dynamic_count(topology: Topology) -> Faults:
    if not topology.static:
        yield from _wrong_counts(topology, [m.node_count for m in topology.members if m.node_count > len(topology.nodes)], "must be at most")


def _wrong_counts(topology: Topology, wrong: Sequence[int], limit: str) -> Faults:
    inventory = len(topology.nodes)
    for count in sorted(set(wrong)) if inventory else ():
        yield (
            hosts_of([member for member in topology.members if member.node_count == count]),
            "the node count is %d, but the inventory has %d data nodes. In %s topology it %s the number of data nodes."
            % (count, inventory, topology.topology_type, limit),
            "Set horaemeta_default_cluster_node_count to %d. The node count of an existing static cluster can't change. In that case, correct the "
            "group horaedb."
            % inventory,
        )
