# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the number of hosts, and for HoraeMeta's DEFAULT_CLUSTER_NODE_COUNT. live_rules.py compares that count with a running cluster."""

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
    for count, hosts in _node_counts(topology):
        if topology.static and count != len(topology.nodes):
            yield (
                hosts,
                "the node count is %d, but the group horaedb has %d data nodes. In static topology, DEFAULT_CLUSTER_NODE_COUNT must equal their number."
                % (count, len(topology.nodes)),
                "If the group is right, set horaemeta_default_cluster_node_count to %d or remove it. Otherwise correct the group." % len(topology.nodes),
            )


@rule("count.dynamic")
def dynamic_count(topology: Topology) -> Faults:
    for count, hosts in _node_counts(topology):
        if not topology.static and count > len(topology.nodes):
            yield (
                hosts,
                "the node count is %d, but the group horaedb has only %d data nodes. Below DEFAULT_CLUSTER_NODE_COUNT, HoraeMeta assigns no shard."
                % (count, len(topology.nodes)),
                "Set horaemeta_default_cluster_node_count to at most %d, or add data nodes to the group." % len(topology.nodes),
            )


def _node_counts(topology: Topology) -> list[tuple[int, Sequence[str]]]:
    """Return each configured node count with its members' hosts. Empty without data nodes, which inventory.nodes reports."""
    counts = sorted({member.node_count for member in topology.members}) if topology.nodes else []
    return [(count, hosts_of([member for member in topology.members if member.node_count == count])) for count in counts]
