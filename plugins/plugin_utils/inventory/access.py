# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The variables that determine who may connect to a host, and the firewall rules that follow from them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Optional

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology

DEFAULTS: Mapping[str, Any] = {
    "horaedb_cluster_firewall": None,
    "horaedb_cluster_open_ports": True,
    "horaedb_cluster_administrators": [],
    "horaedb_clients": None,
    "horaedb_client_protocols": None,
    "horaedb_tls_certificate": "",
    "horaedb_tls_key": "",
    "horaedb_tls_port": 5443,
    "horaedb_transfer_port": 8873,
}
PROTOCOLS = ("http", "https", "grpc", "mysql", "postgresql")


@dataclass(frozen=True)
class Access:
    """The values of one host. None means that the variable isn't set."""

    firewall: Optional[bool]
    open_ports: bool
    administrators: list[str]
    clients: Optional[list[str]]
    protocols: Optional[list[str]]
    has_tls: bool
    tls_port: int
    transfer_port: int

    @classmethod
    def from_variables(cls, values: Mapping[str, Any]) -> Access:
        """`values` has the keys of DEFAULTS. Values of a wrong type count as unset, because the rule value.type reports them."""
        firewall = values["horaedb_cluster_firewall"]
        return cls(
            firewall=None if firewall is None else _is_true(firewall),
            open_ports=_is_true(values["horaedb_cluster_open_ports"]),
            administrators=_texts(values["horaedb_cluster_administrators"]) or [],
            clients=_texts(values["horaedb_clients"]),
            protocols=_texts(values["horaedb_client_protocols"]),
            has_tls=bool(values["horaedb_tls_certificate"]),
            tls_port=_port(values, "horaedb_tls_port"),
            transfer_port=_port(values, "horaedb_transfer_port"),
        )

    def node_ports(self, node: Node) -> dict[str, int]:
        """Return the port of each protocol that a data node offers."""
        ports = {protocol: node.ports["horaedb_%s_port" % protocol] for protocol in PROTOCOLS if protocol != "https"}
        return {**ports, "https": self.tls_port} if self.has_tls else ports

    def client_protocols(self, node: Node) -> list[str]:
        """Return the protocols that clients may use. HoraeDB checks no password for MySQL and PostgreSQL."""
        if self.protocols is not None:
            return self.protocols
        return ["https" if self.has_tls else "http", "grpc", *([] if node.users_file else ["mysql", "postgresql"])]

    def firewall_rules(self, topology: Topology, host: str, monitoring: Optional[Mapping[str, Any]] = None) -> list[dict[str, Any]]:
        """Return the option `rules` of the module `firewall`. monitoring: the result of topology_check."""
        member, node, cluster = topology.member(host), topology.node(host), list(topology.hosts)
        rules: list[dict[str, Any]] = []
        all_ports: list[int] = []
        if member:
            api_ports = [port for port in (member.client_port, member.former_client_port, member.http_port) if port]
            rules.append({"name": "peers", "ports": [member.peer_port], "hosts": [peer.host for peer in topology.members], "essential": True})
            rules.append({"name": "meta", "ports": api_ports, "hosts": cluster, "essential": True})
            all_ports += [member.peer_port, *api_ports]
        if node:
            ports = self.node_ports(node)
            client_ports = [ports[protocol] for protocol in self.client_protocols(node) if protocol in ports]
            rules.append({"name": "nodes", "ports": [node.http_port, node.grpc_port, *([self.transfer_port] if topology.static else [])], "hosts": cluster})
            rules.append({"name": "clients", "ports": client_ports, "networks": self.clients or [], "public": self.clients is None})
            all_ports += ports.values()
        if monitoring:
            exporter_ports = list(monitoring["ports"][host].values())
            daemon_ports = [*([member.client_port] if member else []), *([node.http_port] if node else [])]
            rules.append({"name": "monitoring", "ports": [*daemon_ports, *exporter_ports], "hosts": list(monitoring["servers"])})
            all_ports += exporter_ports
        rules.append({"name": "administrators", "ports": all_ports, "networks": self.administrators})
        return [rule for rule in rules if rule["ports"]]


def advertised_addresses(topology: Topology) -> dict[str, list[str]]:
    """Return the addresses and names of each host in the inventory."""
    addresses: dict[str, list[str]] = {host: [] for host in topology.hosts}
    for member in topology.members:
        addresses[member.host].append(member.address)
    for node in topology.nodes:
        addresses[node.host] += [node.address, node.server_addr]
    return {host: sorted(set(names)) for host, names in addresses.items()}


def _port(values: Mapping[str, Any], name: str) -> int:
    text = str(values[name]).strip()
    return int(text if text.isdecimal() else DEFAULTS[name])


def _is_true(value: Any) -> bool:
    return bool(boolean(str(value), strict=False))


def _texts(value: Any) -> Optional[list[str]]:
    return [str(item) for item in value] if isinstance(value, list) else None
