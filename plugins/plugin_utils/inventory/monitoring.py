# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The variables of the monitoring, and the targets and settings that follow from them."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables

PREFIX = "horaedb_monitoring_"
# The exporters avoid their usual ports, so that they run beside a site's own exporters and the firewall doesn't close those.
CLUSTER_DEFAULTS: Mapping[str, Any] = {
    "group": "monitoring",
    "dir": "",
    "label": "",
    "node_exporter": True,
    "node_exporter_port": 12390,
    "proxy_port": 12391,
    "data_keeper_port": 12392,
    "snapshot_hours": 168,
    "backup_hours": 168,
}
# These may differ between the monitoring hosts.
SERVER_DEFAULTS: Mapping[str, Any] = {"retention": "30d", "receivers": [], "route": {}, "listen": "127.0.0.1:9090", "alertmanager_port": 9093}
# Alertmanager needs a default receiver. This one sends nothing.
DISCARD = "discard"
VARIABLES = tuple(PREFIX + name for name in (*CLUSTER_DEFAULTS, *SERVER_DEFAULTS))


@dataclass(frozen=True)
class Monitoring:
    """servers: monitoring host -> its address. values: variable without PREFIX -> host that sets it -> value.

    A variable applies to the whole cluster even if only some hosts set it, so it may be in the group_vars of any group or in a user's play.
    """

    servers: Mapping[str, str]
    values: Mapping[str, Mapping[str, Any]]

    @classmethod
    def read(cls, reader: Variables, hosts: Sequence[str]) -> Monitoring:
        """hosts: the members and data nodes."""
        group = cls({}, _read_values(reader, hosts)).value("group")
        servers = reader.groups.get(group, ()) if isinstance(group, str) else ()
        addresses = {host: reader.ssh_address(host) for host in sorted(servers)}
        return cls(addresses, _read_values(reader, [*hosts, *servers]))

    def value(self, name: str, server: str = "") -> Any:
        """Return the server's own value, else the first value of another host, else the default."""
        by_host = {host: value for host, value in self.values.get(name, {}).items() if not server or host == server or host not in self.servers}
        return by_host.get(server, next(iter(by_host.values()), {**CLUSTER_DEFAULTS, **SERVER_DEFAULTS}[name]))

    @property
    def is_enabled(self) -> bool:
        return bool(self.servers or self.value("dir"))

    @property
    def destination(self) -> tuple[str, str]:
        """The host and the folder for the files. The host is empty for the controller."""
        host, colon, path = str(self.value("dir")).partition(":")
        return (host, path) if colon and "/" not in host else ("", str(self.value("dir")))

    def exporter_ports(self, topology: Topology, host: str) -> dict[str, int]:
        """Return the ports that only the monitoring needs on a host, by Prometheus job."""
        member, node = topology.member(host), topology.node(host)
        has_proxy = node and topology.meta_endpoint == "proxy" and len(topology.members) > 1
        ports = {
            "horaedb-keeper": member.keeper_port if member else 0,
            "horaedb-proxy": int(self.value("proxy_port")) if has_proxy else 0,
            "horaedb-data-keeper": int(self.value("data_keeper_port")) if node and node.has_data_keeper else 0,
            "horaedb-host": int(self.value("node_exporter_port")) if boolean(self.value("node_exporter")) else 0,
        }
        return {job: port for job, port in ports.items() if port}

    def plan(self, topology: Topology) -> dict[str, Any]:
        """Return the result `monitoring` of the module topology_check. It has no secrets, and is empty without monitoring."""
        if not self.is_enabled:
            return {}
        label = self.value("label") or topology.cluster
        return {
            "servers": {host: {"address": address, "listen": self.value("listen", host), "url": self._url(host)} for host, address in self.servers.items()},
            "label": label,
            "dir": dict(zip(("host", "path"), self.destination)),
            "ports": {host: self.exporter_ports(topology, host) for host in topology.hosts},
            "targets": [
                {"targets": ["%s:%d" % (address, port)], "labels": {"job": job, "cluster": label, "instance": host}}
                for job, host, address, port in self._targets(topology)
            ],
            "backup_ages": {"metadata": 3600 * float(self.value("snapshot_hours")), "rows": 3600 * float(self.value("backup_hours"))},
        }

    def server_settings(self, host: str) -> dict[str, Any]:
        """Return the settings of Prometheus and Alertmanager on a host. They contain secrets."""
        receivers = self.value("receivers", host)
        route = _route([receiver["name"] for receiver in receivers], self.value("route", host))
        address, _colon, port = self.value("listen", host).rpartition(":")
        return {
            "retention": self.value("retention", host),
            "address": address,
            "port": int(port),
            "url": self._url(host),
            "alertmanager_port": int(self.value("alertmanager_port", host)),
            "alertmanager_config": json.dumps({"route": route, "receivers": [{"name": DISCARD}, *receivers]}, indent=2, ensure_ascii=False, sort_keys=True),
            "secrets": list(_texts_in([value for receiver in receivers for key, value in receiver.items() if key != "name"])),
        }

    def _url(self, host: str) -> str:
        """Return Prometheus's URL for requests from its own host."""
        return "http://" + str(self.value("listen", host)).replace("0.0.0.0:", "127.0.0.1:")

    def _targets(self, topology: Topology) -> Iterator[tuple[str, str, str, int]]:
        yield from (("horaemeta", member.host, member.address, member.client_port) for member in topology.members)
        yield from (("horaedb", node.host, node.address, node.http_port) for node in topology.nodes)
        addresses = {node.host: node.address for node in topology.nodes} | {member.host: member.address for member in topology.members}
        for host in topology.hosts:
            yield from ((job, host, addresses[host], port) for job, port in self.exporter_ports(topology, host).items())


def routed_receivers(route: Any) -> Iterator[Any]:
    """Yield the receivers that a route and its children name."""
    if isinstance(route, Mapping):
        yield from [route["receiver"]] if "receiver" in route else []
        for child in route["routes"] if isinstance(route.get("routes"), list) else ():
            yield from routed_receivers(child)


def _route(names: Sequence[str], own: Mapping[str, Any]) -> dict[str, Any]:
    """Complete the operator's route. Unless it has routes and a receiver, unmatched alerts go to the receivers without a route, or else to all."""
    route = {"group_by": ["cluster", "alertname"], "group_wait": "15s", **own}
    if "routes" in own and "receiver" in own:
        return route
    routed = list(routed_receivers({"routes": own.get("routes")}))
    fallback = [name for name in names if name not in routed] or names
    # Alertmanager uses the first matching route unless it has `continue`.
    routes = [*(own.get("routes") or ()), *({"receiver": name, "continue": True} for name in fallback)]
    return {"receiver": next(iter(fallback), DISCARD), **route, "routes": routes}


def _read_values(reader: Variables, hosts: Sequence[str]) -> dict[str, dict[str, Any]]:
    values: dict[str, dict[str, Any]] = {}
    for host in hosts:
        names = sorted(reader.names(host).intersection(VARIABLES))
        for name, value in reader.of(host, dict.fromkeys(names)).items() if names else ():
            values.setdefault(name.removeprefix(PREFIX), {})[host] = value
    return values


def _texts_in(tree: Any) -> Iterator[str]:
    """Yield all texts at any depth. The names of a receiver's keys don't show which are secret: the URL of a chat's webhook is one."""
    if isinstance(tree, (Mapping, list)):
        for item in tree.values() if isinstance(tree, Mapping) else tree:
            yield from _texts_in(item)
    elif isinstance(tree, str):
        yield tree
