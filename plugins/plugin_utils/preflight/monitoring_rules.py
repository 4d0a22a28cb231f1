# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the monitoring. No finding contains a receiver's settings."""

from __future__ import annotations

import difflib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, errors, named, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.monitoring import (
    CLUSTER_DEFAULTS,
    DISCARD,
    PREFIX,
    SERVER_DEFAULTS,
    Monitoring,
    routed_receivers,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import argument_specs, certificates, inventory_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

Groups = Mapping[str, Sequence[str]]
# The kinds of receivers in Alertmanager 0.28.
KINDS = (
    *("discord", "email", "jira", "msteams", "msteamsv2", "opsgenie", "pagerduty", "pushover"),
    *("rocketchat", "slack", "sns", "telegram", "victorops", "webex", "webhook", "wechat"),
)


def check(reader: Variables, topology: Topology, monitoring: Monitoring) -> tuple[list[Finding], dict[str, Any]]:
    """Return the findings and the plan. The plan is empty after an error."""
    findings = [
        finding for name, values in monitoring.values.items() for finding in argument_specs.option_findings("", PREFIX + name, INPUTS[PREFIX + name], values)
    ]
    names = {host: [name for name in reader.names(host) if "horae" in name] for host in monitoring.servers if host not in topology.hosts}
    findings += inventory_rules.unknown_variable(names)
    if not findings:
        findings = different_values(monitoring) + missing_host(monitoring, reader.groups) + unused_variable(monitoring) + wrong_receiver(monitoring)
        findings += wrong_port(topology, monitoring) + missing_part(topology, monitoring) if monitoring.is_enabled else []
    if errors(findings) or not monitoring.is_enabled:
        return findings, {}
    return findings, {**monitoring.plan(topology), "certificates": _certificate_ends(reader, topology)}


def _certificate_ends(reader: Variables, topology: Topology) -> dict[str, float]:
    """Return the first end of a certificate in each data node's chain. The rule tls.certificate reports damaged ones."""
    pairs = {node.host: tuple(map(str, reader.of(node.host, {"horaedb_tls_certificate": "", "horaedb_tls_key": ""}).values())) for node in topology.nodes}
    chains = {host: chain for host, (chain, key) in pairs.items() if chain and not certificates.problem(chain, key)}
    return {host: min(end for _description, _start, end in certificates.validity(chain)).timestamp() for host, chain in chains.items()}


@rule("monitoring.differ")
def different_values(monitoring: Monitoring) -> Faults:
    for name, by_host in monitoring.values.items():
        values = {host: value for host, value in by_host.items() if name in CLUSTER_DEFAULTS or host not in monitoring.servers}
        first = next(iter(values), "")
        others = [host for host, value in values.items() if value != values[first]]
        if others:
            yield others, "%s%s differs from its value on %s, but applies to the whole cluster." % (PREFIX, name, first), "Set it once, for the group all."


@rule("monitoring.host")
def missing_host(monitoring: Monitoring, groups: Groups) -> Faults:
    group, (host, path) = monitoring.value("group"), monitoring.destination
    if "group" in monitoring.values and group and not monitoring.servers:
        message = "horaedb_monitoring_group is %r, but the inventory has no host in that group." % group
        yield (), message, "Correct it, or set it to '' to install no Prometheus."
    if host and (host not in groups["all"] or not path.startswith("/")):
        message = "horaedb_monitoring_dir is %r, which is not an inventory host with an absolute path." % monitoring.value("dir")
        yield (), message, "Write it like prom1:/etc/prometheus, or name a folder on the controller."


@rule("monitoring.unused", WARNING)
def unused_variable(monitoring: Monitoring) -> Faults:
    for name, by_host in monitoring.values.items():
        if name in SERVER_DEFAULTS and not monitoring.servers:
            yield list(by_host), "%s%s has no effect without a monitoring host." % (PREFIX, name), "Add a host to the group monitoring, or remove the variable."
        elif name not in ("group", "dir") and not monitoring.is_enabled:
            yield list(by_host), "%s%s has no effect without monitoring." % (PREFIX, name), "Add a host to the group monitoring, or set horaedb_monitoring_dir."


@rule("monitoring.receiver")
def wrong_receiver(monitoring: Monitoring) -> Faults:
    for host in monitoring.servers:
        names = [receiver.get("name") for receiver in monitoring.value("receivers", host)]
        if not all(name and isinstance(name, str) and name != DISCARD and names.count(name) == 1 for name in names):
            yield (host,), "an entry of horaedb_monitoring_receivers has no name of its own.", "Give each a different `name`, other than %s." % DISCARD
        for receiver in monitoring.value("receivers", host):
            for key in sorted(set(map(str, receiver)) - {"name", "labels"}):
                subject = "the receiver %s in horaedb_monitoring_receivers" % receiver.get("name")
                # A newer Alertmanager may have further kinds.
                similar = difflib.get_close_matches(key.partition("_")[0], KINDS, 1, 0.8)
                if not key.endswith("_configs") or (similar and key != similar[0] + "_configs"):
                    yield (host,), "%s has the unknown key %s." % (subject, key), "Write it like %s_configs." % next(iter(similar), "webhook")
                elif not _is_list_of_mappings(receiver[key] or []):
                    yield (host,), "%s of %s isn't a list of dictionaries." % (key, subject), "Begin each entry with a dash."
        route = monitoring.value("route", host)
        if not _is_list_of_mappings(route.get("routes") or []):
            yield (host,), "`routes` in horaedb_monitoring_route isn't a list of dictionaries.", "Begin each route with a dash."
        for name in routed_receivers(route):
            if name not in (*names, DISCARD):
                yield (host,), "horaedb_monitoring_route names the unknown receiver %s." % name, "Correct it, or add it to horaedb_monitoring_receivers."


def _is_list_of_mappings(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(entry, Mapping) for entry in value)


@rule("monitoring.port")
def wrong_port(topology: Topology, monitoring: Monitoring) -> Faults:
    variables = {"horaedb-keeper": "shard_keeper_port", "horaedb-proxy": PREFIX + "proxy_port", "horaedb-host": PREFIX + "node_exporter_port"}
    variables["horaedb-data-keeper"] = PREFIX + "data_keeper_port"
    for host in dict.fromkeys([*topology.hosts, *monitoring.servers]):
        ports = {variables[job]: port for job, port in monitoring.exporter_ports(topology, host).items()} if host in topology.hosts else {}
        if host in monitoring.servers:
            ports[PREFIX + "listen"] = int(monitoring.value("listen", host).rpartition(":")[2])
            ports[PREFIX + "alertmanager_port"] = int(monitoring.value("alertmanager_port", host))
        daemon_ports = {name: port for daemon in (topology.member(host), topology.node(host)) if daemon for name, port in daemon.ports.items()}
        all_ports = {**ports, **daemon_ports, **({"meta_proxy_port": topology.proxy_port} if topology.node(host) else {})}
        for name, port in ports.items():
            users = sorted(other for other, other_port in all_ports.items() if other_port == port)
            if not 1024 <= port <= 65535:
                yield (host,), "the port in %s is %d, but the service doesn't run as root." % (name, port), "Choose a port from 1024 to 65535."
            elif len(users) > 1:
                yield (host,), "port %d is the value of %s." % (port, " and ".join(users)), "Give one of these variables another port."


@rule("monitoring.incomplete", WARNING)
def missing_part(topology: Topology, monitoring: Monitoring) -> Faults:
    silent = [host for host in monitoring.servers if not monitoring.value("receivers", host)]
    if silent and "receivers" not in monitoring.values:
        yield silent, "alerts have no receiver, so only status.yml shows them.", "Set horaedb_monitoring_receivers, or set it to [] to accept this."
    if not any(member.keeper_port for member in topology.members):
        hosts = named([member.host for member in topology.members])
        yield (), "no keeper runs on %s, so there are no alerts for shards, members and backups." % hosts, "Set shard_keeper_enabled to true."
