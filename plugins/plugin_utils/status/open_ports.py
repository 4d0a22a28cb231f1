# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The findings of status.yml and preflight.yml about ports that no firewall protects."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, named
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import role_results
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import StatusFinding

KIND = "open-ports"
VARIABLE = "horaedb_cluster_firewall"


def findings(topology: Topology, present: Mapping[str, Sequence[str]], hostvars: Mapping[str, Any], is_deployed: bool = True) -> list[StatusFinding]:
    """Return the findings. present: HostState.access by host. is_deployed: configured rules must be loaded."""
    firewall = {host: Access.from_variables({**DEFAULTS, VARIABLE: role_results.value(hostvars, host, VARIABLE, None)}).firewall for host in present}
    unprotected = [host for host in present if firewall[host] is None and topology.member(host) and not {"table", "ufw", "firewalld"} & set(present[host])]
    unloaded = [host for host in present if firewall[host] and is_deployed and "table" not in present[host]]
    result = [StatusFinding(WARNING, host, "its firewall rules aren't loaded", "Run horaedb.cluster.site.", KIND) for host in unloaded]
    if unprotected:
        message = "HoraeMeta's ports on %s answer anybody on the network, and have no password" % named(unprotected)
        result.append(StatusFinding(WARNING, None, message, "Set %s to true, or to false if another firewall protects them." % VARIABLE, KIND))
    return result


def findings_of_preflight(hosts: Sequence[str], hostvars: Mapping[str, Any]) -> list[StatusFinding]:
    """Return the findings from the results of the role preflight; none if it hasn't run."""
    topology = next((result["topology_json"] for host in hosts if (result := role_results.result(hostvars, host, "preflight_result"))), "")
    states = {host: role_results.result(hostvars, host, "preflight_host").get("state") for host in hosts}
    present = {host: state["access"] for host, state in states.items() if state}
    return findings(Topology.from_dict(topology), present, hostvars, is_deployed=False) if topology else []
