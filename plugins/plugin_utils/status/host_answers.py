# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The hosts' answers in this run, from Ansible's variables."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import role_results
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import host_state
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_look, open_ports, site_plan
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import StatusFinding


@dataclass(frozen=True)
class HostAnswers:
    """The answers of all hosts. in_use: the topology with the current addresses of the daemons. looks: the hosts of this run, None if unreachable.

    drift: the changes that site.yml would make; None if the roles haven't run in check mode.
    """

    in_use: Topology
    looks: Mapping[str, Optional[host_look.HostStatus]]
    drift: Optional[Sequence[site_plan.SiteChange]]
    open_ports: Sequence[StatusFinding]


def _output(result: Mapping[str, Any]) -> str:
    """Return the output of the command, or an empty string if the host was unreachable or the command didn't run."""
    try:
        return output.output_of(plain(result))
    except output.NoOutput:
        return ""


def collect_answers(topology: Topology, hostvars: Mapping[str, Any], expected: Collection[str], registered: str) -> HostAnswers:
    """Collect the answers. expected: the hosts of this run. registered: the variable with the result of the filter status_command."""
    # Read hostvars once per host, because Ansible merges a host's variables on every access.
    variables = {host: hostvars[host] for host in topology.hosts}
    outputs = {host: stdout for host in variables if (stdout := _output(variables[host].get(registered) or {}))}
    check_results = role_results.daemon_results(variables, topology.hosts)
    files = {host: plain(variables[host].get("__status_files") or {}) for host in variables}
    is_compared = any(result for daemons in check_results.values() for result in daemons.values())
    return HostAnswers(
        host_state.with_former_places(topology, {host: host_state.runs_of(text) for host, text in outputs.items()}),
        {host: host_look.parse(outputs[host], files[host]) if host in outputs else None for host in topology.hosts if host in expected},
        site_plan.changes(check_results) if is_compared else None,
        open_ports.findings(topology, {host: host_state.access_of(text) for host, text in outputs.items()}, variables),
    )
