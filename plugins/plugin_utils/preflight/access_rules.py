# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for users, the firewall and TLS. No finding contains a password or a key."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, named, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import users
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, PROTOCOLS, Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import certificates
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState

# The variables that the rules read on every host, with their defaults. They also use the options of the host's roles.
VARIABLES: Mapping[str, Any] = {**DEFAULTS, "ansible_host": None, "ansible_port": None}
_CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f]")
_NETWORK_OPTION = re.compile(r"(-p|-P|--publish|--net)")
_EXPIRY_WARNING = timedelta(days=14)
# A certificate that was just issued may come from a host whose clock is ahead.
_CLOCK_TOLERANCE = timedelta(minutes=5)


@dataclass(frozen=True)
class HostAccess:
    """The argument of the rules for one host. values: its VARIABLES and the options of its roles."""

    topology: Topology
    host: str
    values: Mapping[str, Any]

    @property
    def access(self) -> Access:
        return Access.from_variables(self.values)

    @property
    def certificate(self) -> str:
        return str(self.values["horaedb_tls_certificate"])


def problems(topology: Topology, values: Mapping[str, Mapping[str, Any]]) -> list[Finding]:
    """values: inventory host -> HostAccess.values."""
    findings = users_differ({node.host: values[node.host]["horaedb_users"] for node in topology.nodes})
    for host in topology.hosts:
        rules = [wrong_source, ssh_port, container_network, balancer]
        if topology.node(host):
            rules += [wrong_user, users_twice, plain_passwords, protocol_without_login, unused_clients, wrong_protocol, wrong_certificate, tls_port]
            rules += [write_check]
            rules += [transfer_port] if topology.static else []
            # These rules import the slow library cryptography.
            rules += [future_certificate, certificate_expires, certificate_name] if values[host]["horaedb_tls_certificate"] else []
        findings += [finding for check in rules for finding in check(HostAccess(topology, host, values[host]))]
    return findings


@rule("users.value")
def wrong_user(subject: HostAccess) -> Faults:
    for name, password in users.passwords(subject.values["horaedb_users"]).items():
        value, variable = subject.values["horaedb_users"][name], "horaedb_users[%r]" % name
        if not name or re.search("[,:]", name) or _CONTROL_CHARACTER.search(name):
            reason = "A comma ends the name in HoraeDB's file, and a colon ends it in HTTP's basic authentication."
            # Without a space after the colon, YAML makes the password a part of the name.
            masked_name = re.sub("(?s)([,:]).+", r"\1...", name)
            yield (subject.host,), "%r in horaedb_users can't be the name of a user." % masked_name, reason + " Use a text without them."
        elif isinstance(value, Mapping) and set(value) != {"password"}:
            yield (subject.host,), "%s is a dictionary, and its only key must be `password`." % variable, "Correct %s." % variable
        elif not isinstance(password, str) or not password:
            yield (subject.host,), "the password of %s is empty, or YAML doesn't read it as a text." % variable, "Put the password into quotes."
        elif _CONTROL_CHARACTER.search(password.rstrip("\r\n")):
            # The rule value.type reports a line end.
            message = "the password of %s contains a control character, which HTTP's basic authentication can't carry." % variable
            yield (subject.host,), message, "Choose another password."


@rule("users.differ")
def users_differ(users_by_host: Mapping[str, Any]) -> Faults:
    passwords = {host: users.passwords(value) for host, value in users_by_host.items()}
    first = next(iter(passwords), "")
    others = [host for host in passwords if passwords[host] != passwords[first]]
    if others:
        message = "horaedb_users differs from its value on %s, but data nodes forward requests with the client's password." % first
        yield others, message, "Set horaedb_users once for all data nodes."


@rule("users.twice")
def users_twice(subject: HostAccess) -> Faults:
    settings = subject.values["horaedb_settings"]
    server = settings.get("server") if isinstance(settings, Mapping) else None
    if subject.values["horaedb_users"] and isinstance(server, Mapping) and "auth" in server:
        yield (subject.host,), "horaedb_settings.server.auth would override horaedb_users.", "Remove one of the two variables."


@rule("users.file")
def wrong_users_file(topology: Topology, reasons: Mapping[str, str]) -> Faults:
    """reasons: data node -> why the operator's own file of users can't be used there."""
    for node in topology.nodes:
        if reasons.get(node.host):
            message = "%s can't be the file of users: %s." % (node.users_file, reasons[node.host])
            yield (node.host,), message, "Correct the file or horaedb_settings.server.auth.source, or use horaedb_users."


@rule("users.plain", WARNING)
def plain_passwords(subject: HostAccess) -> Faults:
    node, access = subject.topology.node(subject.host), subject.access
    if node and node.users_file and access.protocols is None and not (access.has_tls and access.firewall):
        yield (
            (subject.host,),
            "clients can send their passwords over plain HTTP.",
            "Set horaedb_tls_certificate, horaedb_tls_key and horaedb_cluster_firewall for HTTPS, or list http in horaedb_client_protocols to accept this.",
        )


@rule("users.protocol", WARNING)
def protocol_without_login(subject: HostAccess) -> Faults:
    node = subject.topology.node(subject.host)
    protocols = " and ".join(protocol for protocol in ("mysql", "postgresql") if protocol in (subject.access.protocols or ()))
    if node and node.users_file and protocols:
        effect = "Such clients can read and write this node's tables without a password"
        effect += ", and get `Unauthenticated` for the tables of other nodes" if len(subject.topology.nodes) > 1 else ""
        message = "there are users, but HoraeDB has no login for %s. %s." % (protocols, effect)
        yield (subject.host,), message, "Switch the clients to HTTP or gRPC, and remove %s from horaedb_client_protocols." % protocols


@rule("firewall.source")
def wrong_source(subject: HostAccess) -> Faults:
    access = subject.access
    for variable, sources in (("horaedb_cluster_administrators", access.administrators), ("horaedb_clients", access.clients or [])):
        for source in sources:
            if not _is_network(source):
                message = "%s contains %r, which is not an IP address or the first address of a network with its prefix length." % (variable, source)
                yield (subject.host,), message, "Write it like 192.0.2.7 or 192.0.2.0/24."


def _is_network(text: str) -> bool:
    try:
        ipaddress.ip_network(text)
    except ValueError:
        return False
    # Python accepts any text as the scope of an IPv6 address.
    return "%" not in text


@rule("firewall.protocol")
def wrong_protocol(subject: HostAccess) -> Faults:
    for protocol in subject.access.protocols or ():
        if protocol not in PROTOCOLS:
            yield (subject.host,), "horaedb_client_protocols contains %r." % protocol, "Choose from %s." % ", ".join(PROTOCOLS)
        elif protocol == "https" and not subject.access.has_tls:
            yield (subject.host,), "horaedb_client_protocols contains https, but there is no certificate.", "Set horaedb_tls_certificate and horaedb_tls_key."


@rule("firewall.unused", WARNING)
def unused_clients(subject: HostAccess) -> Faults:
    if subject.access.clients is not None and subject.access.firewall is None:
        message = "horaedb_clients doesn't keep other hosts out, because horaedb_cluster_firewall isn't set."
        yield (subject.host,), message, "Set it to true, or to false if another firewall protects the hosts."


@rule("firewall.ssh")
def ssh_port(subject: HostAccess) -> Faults:
    port = str(subject.values["ansible_port"] or 22)
    rules = subject.access.firewall_rules(subject.topology, subject.host)
    if subject.access.firewall and any(port in map(str, firewall_rule["ports"]) for firewall_rule in rules):
        yield (subject.host,), "a daemon has the port %s of ssh, which the firewall would close." % port, "Change the daemon's port."


@rule("firewall.container")
def container_network(subject: HostAccess) -> Faults:
    for variable in ("horaemeta_engine_options", "horaedb_engine_options"):
        options = subject.values[variable] if isinstance(subject.values.get(variable), list) else []
        if subject.access.firewall and any(_NETWORK_OPTION.match(str(option)) for option in options):
            message = "%s publishes ports or selects a network, and packets to a container's own network bypass the firewall." % variable
            yield (subject.host,), message, "Remove the option, because the daemons use the host's network."


@rule("firewall.balancer")
def balancer(subject: HostAccess) -> Faults:
    topology, access = subject.topology, subject.access
    if access.firewall and topology.member(subject.host) and topology.meta_endpoint not in ("proxy", "direct") and not access.administrators:
        message = "the firewall would block the load balancer in horaedb_meta_endpoint."
        yield (subject.host,), message, "Add the addresses from which it connects to horaedb_cluster_administrators."


@rule("proxy.writes")
def write_check(subject: HostAccess) -> Faults:
    topology = subject.topology
    if boolean(str(subject.values.get("meta_proxy_check_writes")), strict=False) and (topology.meta_endpoint != "proxy" or len(topology.members) == 1):
        remedy = "Use three members and set horaedb_meta_endpoint to proxy, or remove the variable."
        yield (subject.host,), "meta_proxy_check_writes needs the proxy, which this cluster doesn't have.", remedy


@rule("firewall.limit")
def limited_run(topology: Topology, run_hosts: Mapping[str, bool], is_running: bool) -> Faults:
    """run_hosts: host of a run with --limit -> whether the firewalls of the other hosts may block it."""
    excluded = [member.host for member in topology.members if member.host not in run_hosts]
    if excluded and run_hosts and all(run_hosts.values()) and not is_running:
        message = "the members don't answer, and their firewalls may not admit this host yet, but --limit excludes %s." % named(excluded)
        yield tuple(run_hosts), message, "Run horaedb.cluster.site or horaedb.cluster.move without --limit."


@rule("tls.certificate")
def wrong_certificate(subject: HostAccess) -> Faults:
    certificate, key = subject.values["horaedb_tls_certificate"], subject.values["horaedb_tls_key"]
    problem = certificates.problem(str(certificate), str(key)) if certificate or key else ""
    if problem:
        yield (subject.host,), problem, "Both variables contain PEM texts, such as \"{{ lookup('file', 'tls/db.crt') }}\"."


@rule("tls.expiry", WARNING)
def certificate_expires(subject: HostAccess) -> Faults:
    """A warning even after the expiry, because a refusal would also prevent repairs."""
    for description, _start, end in certificates.validity(subject.certificate):
        if end - datetime.now(timezone.utc) < _EXPIRY_WARNING:
            yield (subject.host,), "%s is valid only until %s." % (description, end.date()), "Renew horaedb_tls_certificate and run horaedb.cluster.site."


@rule("tls.future")
def future_certificate(subject: HostAccess) -> Faults:
    for description, start, _end in certificates.validity(subject.certificate):
        if start - datetime.now(timezone.utc) > _CLOCK_TOLERANCE:
            message = "%s isn't valid before %s, so clients would refuse it." % (description, start.strftime("%Y-%m-%d %H:%M UTC"))
            yield (subject.host,), message, "Keep the former horaedb_tls_certificate until then, or correct the controller's clock."


@rule("tls.name", WARNING)
def certificate_name(subject: HostAccess) -> Faults:
    """A warning, because clients may use a name that isn't in the inventory, such as a load balancer's."""
    node, names = subject.topology.node(subject.host), certificates.server_names(subject.certificate)
    if node and names is not None:
        addresses = (node.address, node.server_addr, subject.host, str(subject.values["ansible_host"] or subject.host))
        if not any(certificates.covers(names, address) for address in addresses):
            valid_for = "is only valid for " + ", ".join(names) if names else "has no subject alternative name"
            message = "the certificate %s, so clients that connect to this host's name or address will refuse it." % valid_for
            yield (subject.host,), message, "Add the name or address to horaedb_tls_certificate, unless all clients use a name that it contains."


@rule("tls.port")
def tls_port(subject: HostAccess) -> Faults:
    access = subject.access
    users_of_port = _users_of_port(subject, access.tls_port)
    if access.has_tls and not 1024 <= access.tls_port <= 65535:
        yield (subject.host,), "horaedb_tls_port is %d, but the proxy doesn't run as root." % access.tls_port, "Choose a port from 1024 to 65535."
    elif access.has_tls and users_of_port:
        yield (subject.host,), "horaedb_tls_port and %s are both %d." % (users_of_port[0], access.tls_port), "Change one of them."


@rule("transfer.port")
def transfer_port(subject: HostAccess) -> Faults:
    port = subject.access.transfer_port
    # A daemon may have had the default port before the collection moved shards. The move itself reports that.
    users_of_port = _users_of_port(subject, port) if port != DEFAULTS["horaedb_transfer_port"] else []
    if not 1024 <= port <= 65535:
        yield (subject.host,), "horaedb_transfer_port is %d, but the transfer doesn't run as root." % port, "Choose a port from 1024 to 65535."
    elif users_of_port:
        yield (subject.host,), "horaedb_transfer_port and %s are both %d." % (users_of_port[0], port), "Change one of them."


def _users_of_port(subject: HostAccess, number: int) -> list[str]:
    topology = subject.topology
    ports = {name: port for daemon in (topology.member(subject.host), topology.node(subject.host)) if daemon for name, port in daemon.ports.items()}
    return [name for name, port in {**ports, "meta_proxy_port": topology.proxy_port}.items() if port == number]


@rule("access.omitted", WARNING)
def omitted_protection(topology: Topology, state: HostState, wanted: Access) -> Faults:
    """Report a protection whose variable is missing, because an earlier run may have got it with -e."""
    node = topology.node(state.host)
    for protection, variable, is_omitted in (
        ("a firewall", "horaedb_cluster_firewall", "table" in state.access and wanted.firewall is None),
        ("HTTPS", "horaedb_tls_certificate", "https" in state.access and not wanted.has_tls),
        ("users", "horaedb_users", node and not node.users_file and state.runs.get("horaedb", {}).get("server.auth.enable") == "true"),
    ):
        if is_omitted:
            message = "it has %s, which horaedb.cluster.site removes because %s isn't set." % (protection, variable)
            yield (state.host,), message, "To keep the protection, set %s in the inventory." % variable
