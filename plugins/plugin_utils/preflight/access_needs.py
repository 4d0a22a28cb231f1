# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the hosts on which the role `access` has work. On all other hosts it doesn't run, which keeps their runs short."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import USERS_FILE


@dataclass(frozen=True)
class Host:
    """wanted: from the inventory. present: HostState.access. has_daemon: a member or a data node is installed."""

    wanted: Access
    present: Sequence[str]
    has_daemon: bool

    @property
    def opens_other_firewall(self) -> bool:
        return self.wanted.open_ports and ("ufw" in self.present or "firewalld" in self.present)

    @property
    def needs_rules(self) -> bool:
        return bool(self.wanted.firewall) or "rules" in self.present or self.opens_other_firewall

    @property
    def may_open_ports(self) -> bool:
        """True if the host has a firewall that the new rules can open. A first table only closes ports."""
        return self.needs_rules and not {"ufw", "firewalld", "rules"}.isdisjoint(self.present)

    @property
    def may_be_blocked(self) -> bool:
        """True for a new host, and for a host with a new address."""
        return self.needs_rules and (not self.has_daemon or ("rules" in self.present and "admitted" not in self.present))


def read_hosts(read: Variables, topology: Topology, states: Mapping[str, HostState]) -> dict[str, Host]:
    """Return the hosts that preflight has checked."""
    checked = [states[name] for name in topology.hosts if name in states]
    return {state.host: Host(Access.from_variables(read.of(state.host, DEFAULTS)), state.access, bool(state.runs)) for state in checked}


def needs(topology: Topology, hosts: Mapping[str, Host]) -> dict[str, Any]:
    """Return the result `access` of the module topology_check."""
    return {
        "firewall": any(host.needs_rules for host in hosts.values()),
        "may_open_ports": any(host.may_open_ports for host in hosts.values()),
        "selinux": [name for name, host in hosts.items() if "selinux" in host.present],
        "https": [name for name, host in hosts.items() if topology.node(name) and (host.wanted.has_tls or "https" in host.present)],
        "users_file": any(node.users_file not in ("", USERS_FILE) for node in topology.nodes),
    }
