# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the results of the connection tests between hosts. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import connection_probe

# Inventory host -> result of connection_check on that host.
Tested = Mapping[str, Mapping[str, Any]]
_REMEDIES = {
    connection_probe.SMALL_PACKETS: "Set the same MTU on all interfaces of the path, or let ICMP pass.",
    connection_probe.UNKNOWN_NAME: "Check that DNS answers on those hosts, and add the name to it or to their /etc/hosts.",
}


def _failures(results: Tested) -> list[tuple[str, Mapping[str, Any]]]:
    """Return pairs of a source host and its failed connection."""
    return [(source, failed) for source, result in results.items() for failed in result["unreached"]]


def _wrong_addresses(results: Tested) -> dict[tuple[str, str, str], str]:
    """Return the wrong addresses: (host, variable, address) -> reason."""
    return {
        (failed["host"], failed["variable"], failed["address"]): failed["why"]
        for source, failed in _failures(results)
        if failed["why"].startswith(connection_probe.OTHER_HOST) or (source == failed["host"] and failed["why"] == connection_probe.NOT_LOCAL)
    }


@rule("connection.address")
def wrong_address(results: Tested) -> Faults:
    """Find addresses that don't lead to their host. An address behind NAT is valid if all hosts reach the daemons there, including the host itself."""
    by_address: dict[tuple[str, str, str], list[str]] = {}
    for (host, variable, address), reason in _wrong_addresses(results).items():
        by_address.setdefault((host, address, reason), []).append(variable)
    for (host, address, reason), variables in by_address.items():
        own_address = results.get(host, {}).get("address")
        yield (
            (host,),
            "the address %s doesn't lead to this host: %s." % (address, reason),
            "Set %s%s; the default is ansible_host." % (" and ".join(variables), " to %s" % own_address if own_address else " to an address of this host"),
        )


@rule("connection.blocked")
def blocked(results: Tested) -> Faults:
    wrong = _wrong_addresses(results)
    # (Host, reason) -> blocked ports and the hosts that can't reach them.
    targets: dict[tuple[str, str], tuple[set[int], set[str]]] = {}
    for source, failed in _failures(results):
        if (failed["host"], failed["variable"], failed["address"]) not in wrong:
            closed, sources = targets.setdefault((failed["host"], failed["why"]), (set(), set()))
            closed.add(failed["port"])
            sources.add(source)
    # Combine hosts with the same ports and reason into one finding.
    groups: dict[tuple[str, tuple[int, ...]], list[str]] = {}
    for host, reason in sorted(targets):
        groups.setdefault((reason, tuple(sorted(targets[host, reason][0]))), []).append(host)
    for (reason, ports), hosts in groups.items():
        sources = {source for host in hosts for source in targets[host, reason][1]}
        yield (
            hosts,
            "no connection to TCP %s from %s: %s." % (", ".join(map(str, ports)), ", ".join(source for source in results if source in sources), reason),
            _REMEDIES.get(reason, _firewall_remedy(ports)),
        )


def _firewall_remedy(ports: Sequence[int]) -> str:
    options = " ".join("--add-port=%d/tcp" % port for port in ports)
    return "Open the ports in the firewall: `firewall-cmd --permanent %s && firewall-cmd --reload`, or `ufw allow proto tcp to any port %s`." % (
        options,
        ",".join(map(str, ports)),
    )


@rule("connection.port")
def taken_port(results: Tested) -> Faults:
    for host, result in results.items():
        for port, process in result.get("taken", {}).items():
            yield (
                (host,),
                "%s uses port %s, which a daemon needs." % (process or "another program", port),
                "Stop it, or change the daemon's port.",
            )


def problems(results: Tested, down: Sequence[str] = ()) -> list[Finding]:
    """down: hosts whose daemons don't answer. The operator may exclude them with --limit, so they needn't be reachable."""
    excluded = set(down) - set(results)
    results = {host: {**result, "unreached": [failed for failed in result["unreached"] if failed["host"] not in excluded]} for host, result in results.items()}
    return wrong_address(results) + blocked(results) + taken_port(results)
