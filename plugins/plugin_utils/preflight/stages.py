# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The stages of the module topology_check: the inputs, the model, and the running cluster. No stage connects to a host."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import ClusterModel, build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.monitoring import Monitoring
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    access_needs,
    access_rules,
    argument_specs,
    assignment_rules,
    backup_rules,
    cluster_check,
    current_rules,
    hook_rules,
    inventory_rules,
    model_rules,
    monitoring_rules,
    playbook_rules,
    settings_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState, by_host, with_former_places


@dataclass(frozen=True)
class Site:
    """The subject of all stages. `members` and `nodes` have the variables of each host, and `states` the hosts that were checked."""

    reader: Variables
    members: dict[str, dict[str, Any]]
    nodes: dict[str, dict[str, Any]]
    states: Mapping[str, HostState]
    model: ClusterModel


def read_site(reader: Variables, options: Mapping[str, Any]) -> Site:
    """Build the model from the inventory, with the addresses that the daemons still use. Raises AnsibleError."""
    members, nodes = reader.of_members(reader.hosts("horaemeta", options["members"])), reader.of_nodes(reader.hosts("horaedb", options["nodes"]))
    states, model = by_host(options["states"]), build(members, nodes)
    topology = with_former_places(model.topology, {host: state.runs for host, state in states.items()})
    return Site(reader, members, nodes, states, replace(model, topology=topology))


def check_status_inputs(site: Site) -> list[Finding]:
    return argument_specs.input_problems(site.reader, site.reader.play_hosts[:1], "horaedb_cluster_status_")


def check_inputs(site: Site) -> list[Finding]:
    """Find variables and files that would be ignored or misread."""
    reader, members, nodes, model = site.reader, site.members, site.nodes, site.model
    names = {host: reader.names(host) for host in dict.fromkeys((*members, *nodes))}
    findings = inventory_rules.file_problems(reader.inventory, reader.groups, list(names)) + argument_specs.problems(reader, list(members), list(nodes))
    findings += hook_rules.problems(reader, [host for host in names if host in reader.play_hosts])
    if not model.unreadable:
        values = {host: {**members.get(host, {}), **nodes.get(host, {}), **reader.of(host, access_rules.VARIABLES)} for host in names}
        findings += access_rules.problems(model.topology, values)
        findings += backup_rules.wrong_settings(model.topology, {host: reader.of(host, backup_rules.VARIABLES) for host in nodes})
    assignment = reader.of(reader.play_hosts[0], {"horaedb_assignment_file": None})["horaedb_assignment_file"]
    if assignment and not model.unreadable:
        findings += assignment_rules.wrong_assignment(model.topology, str(assignment))
    return findings + inventory_rules.problems(names, reader.groups, {role: reader.group(role) for role in ("horaemeta", "horaedb")})


def check_monitoring(site: Site) -> tuple[list[Finding], dict[str, Any]]:
    """Return the findings about the monitoring, and the result `monitoring`."""
    monitoring = Monitoring.read(site.reader, site.model.topology.hosts)
    if site.model.unreadable or not (monitoring.servers or monitoring.values):
        return [], {}
    return monitoring_rules.check(site.reader, site.model.topology, monitoring)


def check_model(site: Site, input_findings: Sequence[Finding]) -> list[Finding]:
    """Check the topology, such as its node count, and the daemons' settings. Add the findings about inputs that have another remedy."""
    lacking = [finding for state in site.states.values() for finding in playbook_rules.lacking_variables(state.host, state.lacking_variables)]
    if lacking:
        # The other findings would be about values that the operator never chose.
        return lacking
    model = replace(site.model, unreadable=argument_specs.failed_expressions(site.reader) + site.model.unreadable)
    # With unreadable values the rules would produce wrong findings.
    findings = model.unreadable or model_rules.findings(model_rules.TOPOLOGY, model.topology)
    findings = findings + settings_rules.problems(model, site.members, site.nodes, model.explained(findings))
    reported = {(host, finding.change) for finding in findings for host in finding.hosts}
    return findings + [finding for finding in input_findings if not finding.hosts or {(host, finding.change) for host in finding.hosts} - reported]


def check_cluster(
    site: Site, observation: Observation, options: Mapping[str, Any], run: cluster_check.Run, monitoring: Mapping[str, Any]
) -> tuple[list[Finding], dict[str, Any]]:
    """Compare the model with the hosts and the running cluster. Return the findings, and the fields of the module's result."""
    topology, states = site.model.topology, site.states
    verdict = cluster_check.check_cluster(topology, observation, states, options, run)
    findings = [*verdict.findings, *access_rules.wrong_users_file(topology, options["users_files"])]

    hosts = access_needs.read_hosts(site.reader, topology, states)
    for name, host in hosts.items():
        findings += access_rules.omitted_protection(topology, states[name], host.wanted)
    if run.limited:
        findings += access_rules.limited_run(topology, {name: host.may_be_blocked for name, host in hosts.items()}, observation.is_running)

    repositories = {name: site.reader.of(name, {backup_rules.REPOSITORY: None})[backup_rules.REPOSITORY] for name in site.nodes if name in states}
    with_timers = [name for name in repositories if "backup" in states[name].access]
    findings += backup_rules.omitted_repository([name for name in with_timers if repositories[name] is None])

    return findings, {
        **verdict.returned,
        **cluster_check.facts(topology, observation, run.hosts),
        "unseen": [name for finding in verdict.unseen for name in finding.hosts],
        "access": access_needs.needs(topology, hosts),
        "has_current_rules": not verdict.returned["new_hosts"] and current_rules.has_current_rules(topology, hosts, states, monitoring),
        "monitored": [name for name, state in states.items() if monitoring or "exporter" in state.access],
        "backed_up": [name for name, repository in repositories.items() if repository or (repository == "" and name in with_timers)],
    }
