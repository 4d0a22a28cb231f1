# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Values for users, the firewall and HTTPS that follow from the inventory and from earlier tasks. Roles read them with the lookup horaedb.cluster.run."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import monitoring, role_results, users
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access, advertised_addresses
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import transfer_key
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.run_state import RunState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import USERS_FILE

# The reasons in the connection test if a firewall drops or rejects a packet.
_BLOCKED = ("no answer", "Connection refused", "No route to host")


class AccessState(RunState):
    def access(self) -> dict[str, Any]:
        """The fields of the class Access for this host."""
        return asdict(self._access())

    def firewall_options(self) -> dict[str, Any]:
        """The options of the module `firewall` for this host."""
        topology, host, access = Topology.from_dict(self.topology()), self._variables["inventory_hostname"], self._access()
        servers = [result for results in self.by_host("access_monitoring_sources", "results").values() for result in results]
        sources = {result["item"]: result["addresses"] for result in servers if "addresses" in result} | self.by_host("access_sources", "addresses")
        plan = plain(self.preflight.get("monitoring", {}))
        advertised = {**{name: [server["address"]] for name, server in plan.get("servers", {}).items()}, **advertised_addresses(topology)}
        return {
            "rules": access.firewall_rules(topology, host, plan),
            "addresses": {name: [*addresses, *sources.get(name, ())] for name, addresses in advertised.items()},
            "excluded": [name for name in advertised if name not in sources],
            "own_addresses": sources.get(host, []),
            "table": bool(access.firewall),
            "open_ports": access.open_ports,
        }

    def admitted_host(self) -> str:
        """A host that the other hosts' firewalls admit, if they may block this host because it is new or has a new address; otherwise empty."""
        admitted = [host for host, state in self.by_host("preflight_host", "state").items() if "admitted" in state["access"] and state["runs"]]
        return "" if self._variables["inventory_hostname"] in admitted else next(iter(admitted), "")

    def connections(self) -> dict[str, Any]:
        """The results of the connection test, without the connections that the new firewall rules will admit. They are tested afterwards."""
        opening_hosts = [host for host, opens in self.by_host("access_plan", "opens").items() if opens]
        results = super().connections()
        for result in results.values():
            unreached = [connection for connection in result["unreached"] if not (connection["host"] in opening_hosts and connection["why"] in _BLOCKED)]
            result.update(unreached=unreached, tried=result["tried"] - len(result["unreached"]) + len(unreached))
        return results

    def failed_connections(self) -> dict[str, Any]:
        """The results of the connection test if it failed on any host; otherwise empty."""
        results = self.connections()
        return results if any(result["unreached"] or result["taken"] for result in results.values()) else {}

    def users_configs(self) -> list[dict[str, Any]]:
        """The users file for HoraeDB's generation; empty without users."""
        text = users.file_text(plain(self.value("horaedb_users", {})))
        if text and not self.node().get("users_file"):
            raise AnsibleError("preflight ran in an earlier play without horaedb_users, so authentication would stay off. Set the variable in the inventory.")
        return [{"name": USERS_FILE, "content": text, "secret": True}] if text else []

    def users_volumes(self) -> list[str]:
        """The options that mount the operator's own users file into HoraeDB's container."""
        path = self.node().get("users_file", "")
        return ["--volume=%s:%s:ro" % (path, path)] if path.startswith("/") else []

    def excluded_hosts(self, is_running: bool) -> list[str]:
        """The hosts outside of this run whose daemons are running, or whose daemons are down."""
        hosts = Topology.from_dict(self.topology()).hosts
        return [host for host in hosts if host not in self.hosts and (host not in self.preflight["down"]) == is_running]

    def login(self) -> dict[str, str]:
        """The first user, for the write-read test; empty without authentication."""
        node = self.preflight["topology"]["nodes"][0]
        if not node.get("users_file"):
            return {}
        if node["users_file"] == USERS_FILE:
            # This task may run on a member, which doesn't have the variables of the data nodes.
            passwords = users.passwords(plain(role_results.value(self._hostvars, node["host"], "horaedb_users", None) or self.value("horaedb_users", {})))
        else:
            passwords = next((content for content in self._users_files().values() if isinstance(content, dict)), {})
        return next(({"username": name, "password": password} for name, password in passwords.items()), {})

    def monitoring_server(self, servers: Sequence[str]) -> dict[str, Any]:
        """The settings of Prometheus and Alertmanager on this host. They contain secrets, so no task registers them."""
        values: dict[str, dict[str, Any]] = {}
        for host in [*self._groups.get("horaemeta", ()), *self._groups.get("horaedb", ()), *servers]:
            variables = self._hostvars[host]
            for name in filter(variables.__contains__, monitoring.VARIABLES):
                values.setdefault(name.removeprefix(monitoring.PREFIX), {})[host] = plain(variables[name])
        return monitoring.Monitoring(dict.fromkeys(servers, ""), values).server_settings(self._variables["inventory_hostname"])

    def transfer_key(self) -> str:
        """A new key for the move of a shard."""
        return transfer_key.create()

    def users_file_problems(self) -> dict[str, str]:
        """The problem with the operator's own users file, by data node."""
        files = self._users_files()
        first = next((host for host, content in files.items() if isinstance(content, dict)), "")
        return {
            host: content if isinstance(content, str) else "it differs from the file on %s" % first
            for host, content in files.items()
            if isinstance(content, str) or content != files[first]
        }

    def _users_files(self) -> dict[str, dict[str, str] | str]:
        """The passwords in the operator's own file on each reachable data node, or the reason why there are none."""
        results = plain(self.value("__preflight_users_files", {})).get("results", ())
        return {result["item"]["host"]: _parse_slurped(result) for result in results if not result.get("unreachable")}

    def _access(self) -> Access:
        return Access.from_variables({name: plain(self.value(name, default)) for name, default in DEFAULTS.items()})


def _parse_slurped(result: Mapping[str, Any]) -> dict[str, str] | str:
    if "content" not in result:
        return "it is missing or can't be read"
    try:
        return users.parse_file(base64.b64decode(result["content"]))
    except ValueError as error:
        return str(error)
