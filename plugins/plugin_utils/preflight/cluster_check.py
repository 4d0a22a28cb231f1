# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Validate the model against the running cluster and the state of its hosts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    connection_rules,
    disk_rules,
    host_state,
    live_rules,
    model_rules,
    registry,
    run_rules,
    running_rules,
    storage_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState


@dataclass(frozen=True)
class Run:
    """The current run of Ansible: its hosts, whether --limit selected them, the number of forks, and the storage to take over.

    In a user's play, `starting` has the members that the role horaemeta starts now, and `waiting` the members of later batches.
    """

    hosts: Sequence[str]
    limited: bool
    forks: int
    taken: str
    starting: Sequence[str] = ()
    waiting: Sequence[str] = ()


@dataclass(frozen=True)
class Verdict:
    """The result. `unseen`: findings about hosts that must be checked first. `returned`: additional fields of the module's result."""

    findings: Sequence[Finding]
    unseen: Sequence[Finding]
    returned: Mapping[str, Any]


def check_cluster(topology: Topology, observed: Observation, states: Mapping[str, HostState], args: Mapping[str, Any], this_run: Run) -> Verdict:
    """Run all rules that need the running cluster. `args`: the options of the module topology_check."""
    returned: dict[str, Any] = {}
    all_findings = model_rules.findings(registry.RUNNING, topology, observed, states)
    ended = live_rules.may_end(topology, observed, args["downtimes"], this_run.hosts)
    findings = [finding for finding in all_findings if finding.rule != live_rules.downtime.id or not set(finding.hosts) <= set(ended)]
    if args["repair"]:
        # A downtime can't be ended before the interrupted repair.
        ignored_rules = [live_rules.downtime.id] if any(finding.rule == live_rules.topology_type.id for finding in findings) else []
        if any(state.restored for state in states.values()):  # the metadata may be older than a change of the data nodes
            ignored_rules += [live_rules.nodes_added.id, live_rules.nodes_removed.id]
        findings = [finding for finding in findings if finding.rule not in (*live_rules.PENDING, *ignored_rules)]
    if any(state.is_taken_over for state in states.values()):
        # Upstream's default count of 2 leaves further data nodes without shards. The takeover corrects the count.
        findings = [finding for finding in findings if finding.rule not in (live_rules.node_count.id, live_rules.nodes_added.id)]
    findings = live_rules.expected(findings, topology, observed, args["replaced"])
    moving = running_rules.moving(topology, states, args["moved"])
    returned["moving"] = [move.to_dict() for move in moving]
    findings = running_rules.without_moves(findings, moving)
    if args["restore"]:
        # Empty members are the reason for a restore, and run_rules.restore checks missing hosts.
        findings = [finding for finding in findings if finding.rule not in (live_rules.members_lost.id, live_rules.hosts_left_out.id)]
        findings += run_rules.restore(topology, observed, this_run.hosts)
    returned["empty_nodes"] = [host for finding in findings if finding.rule == disk_rules.node_empty.id for host in finding.hosts]
    returned["held_nodes"] = [*returned["empty_nodes"], *(observed.silent_nodes if args["recover"] and observed.record else ())]
    # These operations start no daemon, or they are the remedy.
    excused = topology.hosts if args["only_stops"] or args["restore"] or args["replaced"] else args["downtimes"]
    findings = [finding for finding in findings if finding.rule not in (disk_rules.node_empty.id, disk_rules.member_disk.id) or finding.hosts[0] not in excused]
    if args["deploy"]:
        findings += run_rules.forks(topology, observed, this_run.forks)
        findings += run_rules.serial(topology, observed, this_run.starting, this_run.waiting)
        findings += run_rules.limit(topology, states, args["replaced"]) if this_run.limited else []
        if this_run.limited and observed.record and not args["repair"]:
            findings += run_rules.partial_join(topology, [node.host for node in live_rules.added_nodes(topology, observed)], this_run.hosts)
        # A repair or a restore completes the interrupted restore.
        findings += run_rules.restored(states) if not (args["repair"] or args["restore"]) else []
    if args["recover"] or args["only_stops"] or args["replaced"]:
        findings = [finding for finding in findings if finding.rule != live_rules.unfinished_recovery.id]
    if args["recover"] and not args["downtimes"] and observed.record:
        findings = [finding for finding in findings if not _is_case_for_recovery(finding, topology, observed, states, returned["empty_nodes"])]
    if args["storage"]:
        storage = storage_rules.StorageFacts(topology, observed, states, args["storage"], this_run.taken)
        findings += storage_rules.reported(storage) + model_rules.findings(registry.STORAGE, storage)
        returned["claim"] = storage_rules.claim(storage)
    findings += connection_rules.problems(args["connections"], live_rules.down(topology, observed))
    returned["new_hosts"] = host_state.new_hosts(topology, states)
    returned["start_over"] = {}
    if args["start_over"] and live_rules.never_succeeded(topology, observed, states):
        kept = [finding for finding in findings if finding.rule not in (*live_rules.FROM_BEFORE, disk_rules.node_empty.id, disk_rules.member_disk.id)]
        returned["start_over"] = running_rules.data_directories(topology, states) if len(kept) < len(findings) else {}
        findings = kept
    # Without --limit, an unchecked host belongs to another play. The role preflight checks it next.
    unseen = [] if this_run.limited else [finding for finding in findings if finding.rule == live_rules.hosts_left_out.id]
    if args["deploy"]:
        unseen += [finding for finding in live_rules.outdated_findings(findings, observed) if not set(finding.hosts) & set(args["seen_again"])]
    return Verdict([finding for finding in findings if finding not in unseen], unseen, returned)


def _is_case_for_recovery(finding: Finding, topology: Topology, observed: Observation, states: Mapping[str, HostState], empty: Sequence[str]) -> bool:
    new_nodes = live_rules.added_nodes(topology, observed)
    if finding.rule == running_rules.foreign_directory.id:  # the disk of a dead host has its numeric owners
        return any(node.host in finding.hosts and states[node.host].node_holds and not states[node.host].missing_folders for node in new_nodes)
    if finding.rule == live_rules.downtime.id:
        return all(host in empty or topology.node(host) in (None, *new_nodes) for host in finding.hosts)
    return finding.rule in (live_rules.nodes_added.id, live_rules.nodes_removed.id, disk_rules.node_empty.id, run_rules.partial_join.id)


def facts(topology: Topology, observed: Observation, run_hosts: Sequence[str]) -> dict[str, Any]:
    """Return the facts about the running cluster that the module always returns, even if the topology is refused."""
    down = live_rules.down(topology, observed)
    return {
        "lives": observed.is_running,
        "leader": observed.leader,
        "hung": list(observed.hung),
        "down": down,
        "silent_nodes": list(observed.silent_nodes),
        "away": live_rules.away(topology, down, run_hosts),
        "former_owners": list(moved_shards.former_owners(topology, observed, observed.silent_nodes)),
        "resized": live_rules.is_resized(topology, observed),
        "lost": sorted(plan.plan(topology, observed).lost),
    }
