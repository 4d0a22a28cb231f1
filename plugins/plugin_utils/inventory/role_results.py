# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The results that the roles have registered on each host, for filters that compare all hosts."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain

# daemon -> variable with the registered result of the module `daemon`
_DAEMONS = {name: name + "_result" for name in ("horaemeta", "horaedb", "meta_proxy", "shard_keeper", "horaedb_data_keeper")}
# Former name of a registered result -> current name. Playbooks pass these names to filters.
_FORMER_NAMES = {
    "__horaemeta": "horaemeta_result",
    "__horaedb": "horaedb_result",
    "__meta_proxy": "meta_proxy_result",
}


def value(hostvars: Mapping[str, Any], host: str, name: str, default: Any) -> Any:
    is_set = host in hostvars and name in hostvars[host]
    return hostvars[host][name] if is_set else default


def result(hostvars: Mapping[str, Any], host: str, name: str) -> Mapping[str, Any]:
    """Return a host's registered result, or an empty one."""
    name = _FORMER_NAMES.get(name, name)
    registered: Mapping[str, Any] = value(hostvars, host, name, {})
    # A task registers one variable, so the procedures of a data node return the proxy's result inside HoraeDB's.
    return result(hostvars, host, "horaedb_result").get("meta_proxy") or registered if name == "meta_proxy_result" else registered


def daemon_results(hostvars: Mapping[str, Any], hosts: Iterable[str]) -> dict[str, dict[str, Mapping[str, Any]]]:
    """Return host -> daemon -> result of the module `daemon`, which is empty if none was registered."""
    return {host: {daemon: plain(result(hostvars, host, name)) for daemon, name in _DAEMONS.items()} for host in hosts}


def checked_topology(preflight: Mapping[str, Any], groups: Mapping[str, Collection[str]] | None = None) -> str:
    if "topology_json" not in preflight:
        raise AnsibleFilterError(
            "nothing was checked in this run. Run the role horaedb.cluster.preflight before; with --start-at-task, run the whole playbook: "
            "completed steps aren't repeated."
        )
    text = str(preflight["topology_json"])
    moved = {group: hosts for group in ("horaemeta_moved", "horaedb_moved") if (hosts := (groups or {}).get(group))}
    if not moved:
        return text
    topology = json.loads(text)
    for kind, group, cleared_fields in (
        ("members", "horaemeta_moved", {"former_client_port": 0, "former_client_url": ""}),
        ("nodes", "horaedb_moved", {"former_name": ""}),
    ):
        topology[kind] = [{**daemon, **cleared_fields} if daemon["host"] in moved.get(group, ()) else daemon for daemon in topology[kind]]
    return json.dumps(topology)


def roll_order(hosts: list[str], hostvars: Mapping[str, Any], registered: list[str], all_of_them: Any = False) -> list[str]:
    """Return the hosts with a stale result, or all hosts, with the leader at the time of preflight last.

    Hosts that were down come first, because an interrupted run must be repaired before another daemon may stop.
    """
    leaders = {result(hostvars, host, "preflight_result").get("leader") for host in hosts}
    rolled = [host for host in hosts if boolean(all_of_them) or any(result(hostvars, host, name).get("stale") for name in registered)]
    down = {name for host in hosts for name in result(hostvars, host, "preflight_result").get("down", ())}
    return sorted(rolled, key=lambda host: (host not in down, host in leaders))


def daemons_in_use(hosts: list[str], hostvars: Mapping[str, Any]) -> dict[str, dict[str, dict[str, Any]]]:
    """Return the daemons before and after this run, from the results that the roles have registered."""
    moments: dict[str, dict[str, dict[str, Any]]] = {"before": {}, "after": {}}
    for host, results in daemon_results(hostvars, hosts).items():
        for daemon, registered in results.items():
            for moment, daemons in moments.items():
                if registered.get(moment):
                    daemons.setdefault(host, {})[daemon] = registered[moment]
    return moments
