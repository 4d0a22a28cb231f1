# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules that keep a daemon from starting without its disk. Its unit does the same at a boot (render/data_protection.py). Pure."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.running_rules import States, runs_with

NODE_REMEDY = "Mount its disk. If the disk is lost, run horaedb.cluster.recover, or without a backup horaedb.cluster.replace_disk --limit %s."


@rule("data.node-empty")
def node_empty(topology: Topology, observed: Observation, states: States) -> Faults:
    """Refuse a data node that has had data. For a reinstalled host, only the assignment record shows this."""
    owners = set(observed.record.shards.values()) if observed.record and topology.static else set()
    for node in topology.nodes:
        missing = states[node.host].missing_folders if node.host in states else {}
        # A node that runs with other directories is a case for move.yml.
        has_had_shards = node.name in owners and not runs_with(states, node.host, "horaedb")
        folders = [folder for folder in node.data_folders if folder in missing and (missing[folder] or has_had_shards)]
        if folders:
            yield (node.host,), "%s is missing, although this data node has had data (horaedb_data_dir)." % folders[0], NODE_REMEDY % node.host


@rule("data.member-disk")
def member_disk(topology: Topology, observed: Observation, states: States) -> Faults:
    """Refuse a member that has had data. live.member-empty and data.members-empty cover a running cluster and data nodes with data."""
    if observed.is_running or any(state.node_holds for state in states.values()):
        return
    for member in topology.members:
        if member.host in states and states[member.host].missing_folders.get(member.data_folders[0]):
            yield (
                (member.host,),
                "%s is missing, although this member has had data (horaemeta_data_dir)." % member.data_folders[0],
                "Mount its disk. If the disk is lost, see docs/troubleshooting.md#disasters; for a new, empty cluster run horaedb.cluster.destroy first.",
            )
