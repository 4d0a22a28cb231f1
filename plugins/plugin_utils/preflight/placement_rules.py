# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for addresses, names, ports and directories: they must be reachable and unique. Pure; see topology_rules.py."""

from __future__ import annotations

import ipaddress
import re
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import combinations
from types import MappingProxyType
from typing import Any, Callable, DefaultDict, Dict, Iterator, List, Mapping, Sequence, Tuple, TypeVar, Union
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, by_value, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState, same_machine
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.addresses import is_malformed_ipv4

# Emptied by a reboot or a clean-up.
TEMPORARY = ("/tmp", "/var/tmp", "/run", "/var/run", "/dev", "/proc", "/sys")
# Hidden from the daemons by their units (ProtectHome).
HOMES = ("/home", "/root")
# These directories and their parents contain files of other programs. /srv and /mnt are missing, because a data disk may be mounted there.
SHARED = (
    *("/bin", "/boot", "/etc", "/lib", "/lib64", "/opt", "/sbin", "/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/sbin", "/usr/share"),
    *("/var/backups", "/var/cache", "/var/lib", "/var/log", "/var/spool"),
    *HOMES,
)
# The default users of the other services. The model doesn't contain them.
SERVICE_USERS = {"meta_proxy": "horaedb-proxy", "shard_keeper": "horaedb-keeper"}
# Everything below belongs to the system. Packages of the daemons may install files there.
SYSTEM = ("/bin", "/boot", "/lib", "/lib64", "/sbin", "/usr")
# Usual parent directory by kind of directory.
USUAL = {"data": "/var/lib", "state": "/var/lib", "log": "/var/log", "config": "/etc", "install": "/opt"}

_Daemon = TypeVar("_Daemon", bound=Union[Member, Node])


def _ip(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(text.strip("[]"))
    except ValueError:
        return None


def _is_loopback(address: str) -> bool:
    ip = _ip(address)
    return address == "localhost" or (ip is not None and ip.is_loopback)


def _is_wildcard(address: str) -> bool:
    ip = _ip(address)
    return ip is not None and ip.is_unspecified


def _is_ipv6(address: str) -> bool:
    ip = _ip(address)
    return ip is not None and ip.version == 6


def hosts_of(daemons: Sequence[Member | Node]) -> Tuple[str, ...]:
    return tuple(sorted({daemon.host for daemon in daemons}))


def _grouped(daemons: Sequence[_Daemon], key: Callable[[_Daemon], str]) -> Dict[str, List[_Daemon]]:
    groups: Dict[str, List[_Daemon]] = {}
    for daemon in daemons:
        groups.setdefault(key(daemon), []).append(daemon)
    return groups


def _is_single_machine(topology: Topology) -> bool:
    return len(hosts_of([*topology.members, *topology.nodes])) == 1


def _address_fault(topology: Topology, address: str) -> str:
    """Return why other hosts can't reach a data node at this address, or an empty text."""
    if _is_ipv6(address):
        return "is an IPv6 address, which can't be part of a node's name"
    if ":" in address or "/" in address:
        return "has a port or a scheme"
    if is_malformed_ipv4(address):
        return "is not an IPv4 address"
    if _is_wildcard(address):
        return "is the wildcard address"
    if _is_loopback(address) and not _is_single_machine(topology):
        return "is a loopback address"
    return ""


@rule("identity.address")
def server_address(topology: Topology) -> Faults:
    """Check the address in the node's name {addr}:{grpc_port}. HoraeMeta connects to it, and heartbeats and locks contain it."""
    for fault, faulty_nodes in _grouped(topology.nodes, lambda node: _address_fault(topology, node.server_addr)).items():
        if fault:
            yield (
                hosts_of(faulty_nodes),
                "HORAEDB_SERVER_ADDR %s: %s." % (fault, by_value([(node.host, repr(node.server_addr)) for node in faulty_nodes])),
                "Set horaedb_server_addr to the address or name, without a port, by which other hosts reach the data node.",
            )


@rule("identity.bind")
def bind_address(topology: Topology) -> Faults:
    for node in topology.nodes:
        ip = _ip(node.bind_addr)
        fault = None
        if ip is None or ip.version != 4:
            fault = "is not an IPv4 literal; HoraeDB accepts neither host names nor IPv6"
        elif ip.is_loopback and not _is_single_machine(topology):
            fault = "is a loopback address, on which no other host can reach this node"
        if fault:
            yield (
                (node.host,),
                "bind_addr %r %s." % (node.bind_addr, fault),
                "Set horaedb_bind_addr to 0.0.0.0 or to an IPv4 address of the host.",
            )


@rule("identity.duplicate")
def one_identity_twice(topology: Topology) -> Faults:
    for name, nodes in _grouped(topology.nodes, lambda node: node.name).items():
        if len(nodes) > 1:
            yield (
                hosts_of(nodes),
                "they all have the name %s, so HoraeMeta would treat them as one node." % name,
                "Give each its own horaedb_server_addr (or horaedb_grpc_port).",
            )


@rule("members.name")
def member_name(topology: Topology) -> Faults:
    for member in topology.members:
        if re.search(r"[=,\s]", member.name):
            yield (
                (member.host,),
                "the member name %r has a character that isn't allowed in initial-cluster." % member.name,
                "Set horaemeta_node_name to letters, digits, dots and dashes.",
            )


@rule("members.advertise")
def advertised_address(topology: Topology) -> Faults:
    for member in topology.members:
        for url, kind in ((member.client_url, "client"), (member.peer_url, "peer")):
            try:
                host = urlsplit(url).hostname or ""
            except ValueError:
                host = ""
            is_local_only = _is_loopback(host) and not _is_single_machine(topology)
            if not host or _is_wildcard(host) or _is_ipv6(host) or is_local_only:
                yield (
                    (member.host,),
                    "the advertised %s address %r can't be reached by the other hosts. HoraeMeta can't forward requests to a wildcard, loopback or "
                    "IPv6 address."
                    % (kind, url),
                    "Set horaemeta_address to an IPv4 address or a name of %s that all hosts can reach." % member.host,
                )


@rule("members.duplicate")
def one_member_name_twice(topology: Topology) -> Faults:
    for name, members in _grouped(topology.members, lambda member: member.name).items():
        if len(members) > 1:
            yield hosts_of(members), "they share the member name %r." % name, "Give each its own horaemeta_node_name."


@rule("members.even", WARNING)
def even_members(topology: Topology) -> Faults:
    if topology.members and len(topology.members) % 2 == 0:
        yield (
            hosts_of(topology.members),
            "%d members survive the loss of %d, as many as %d would."
            % (len(topology.members), (len(topology.members) - 1) // 2, len(topology.members) - 1),
            "Use an odd number of hosts in the group horaemeta.",
        )


@rule("machine.twice")
def machine_twice(topology: Topology, _observed: Any = None, states: Mapping[str, HostState] = MappingProxyType({})) -> Faults:
    """Find two names of one machine in a group. The inventory shows equal addresses; different addresses of one machine need `states`."""
    for daemons, variable in ((topology.members, "horaemeta_address"), (topology.nodes, "horaedb_address")):
        for address, duplicates in _grouped(daemons, lambda daemon: daemon.address).items():
            if len(duplicates) > 1:
                yield (
                    hosts_of(duplicates),
                    "these inventory names all refer to the machine at %s." % address,
                    "Keep one of them, or correct ansible_host or %s." % variable,
                )
        for hosts in same_machine([states[daemon.host] for daemon in daemons if daemon.host in states]):
            if len({daemon.address for daemon in daemons if daemon.host in hosts}) > 1:
                yield (
                    hosts,
                    "these inventory names are one machine (same machine id and boot id).",
                    "Keep one of them, or correct ansible_host.",
                )


def _machine_of(topology: Topology) -> Dict[str, str]:
    """Return the machine of each inventory host, as an address. Its daemons may have different addresses, and two names may mean one machine."""
    machines = {node.host: node.address for node in topology.nodes}
    machines.update({member.host: member.address for member in topology.members})
    return machines


@rule("ports.collide")
def one_port_twice(topology: Topology) -> Faults:
    machine = _machine_of(topology)
    used: DefaultDict[Tuple[str, int], List[Tuple[str, str]]] = defaultdict(list)
    for member in topology.members:
        for variable, port in member.ports.items():
            used[(machine[member.host], port)].append((member.host, variable))
        if member.keeper_port:
            used[(machine[member.host], member.keeper_port)].append((member.host, "shard_keeper_port"))
    proxied = topology.meta_endpoint == "proxy" and len(topology.members) > 1
    for node in topology.nodes:
        for variable, port in node.ports.items():
            used[(machine[node.host], port)].append((node.host, variable))
        if proxied:
            used[(machine[node.host], topology.proxy_port)].append((node.host, "meta_proxy_port"))
    for (address, port), users in used.items():
        hosts, variables = sorted({host for host, _variable in users}), sorted({variable for _host, variable in users})
        if len(variables) > 1:
            # If several inventory hosts collide, the address explains why. Otherwise it is omitted, so that equal mistakes on many machines are one finding.
            machine_name = " at %s" % address if len(hosts) > 1 else ""
            yield (
                hosts,
                "port %d%s is the value of %s." % (port, machine_name, " and ".join(variables)),
                "Give one of these variables another port.",
            )


def _is_inside(path: str, folder: str) -> bool:
    return path == folder or path.startswith(folder.rstrip("/") + "/")


def _data_directories(node: Node) -> Dict[str, str]:
    """Return a data node's directories by variable, each directory once."""
    by_path: Dict[str, str] = {}
    for path, variable in (
        (node.data_dir, "horaedb_data_dir"),
        (node.store_dir, "horaedb_object_store.data_dir"),
        (node.wal_dir, "horaedb_wal.data_dir"),
    ):
        if path:
            by_path.setdefault(path, variable)
    return {variable: path for path, variable in by_path.items()}


@dataclass(frozen=True)
class _Claim:
    """A directory with its daemon, its kind, and the variable that sets it."""

    host: str
    daemon: str
    kind: str
    variable: str
    path: str

    @cached_property
    def shared(self) -> bool:
        if any(_is_inside(folder, self.path) for folder in SHARED):
            return True
        foreign = {"install": (), "config": SYSTEM}.get(self.kind, (*SYSTEM, "/etc"))
        return any(_is_inside(self.path, folder) for folder in foreign) and not _is_inside(self.path, "/usr/local")

    @property
    def usual(self) -> str:
        return "%s/%s" % (USUAL[self.kind], self.daemon)


def _claims(topology: Topology) -> Dict[str, List[_Claim]]:
    """Return all directories by machine."""
    machine = _machine_of(topology)
    claims: DefaultDict[str, List[_Claim]] = defaultdict(list)
    for member in topology.members:
        claims[machine[member.host]].append(_Claim(member.host, "horaemeta", "data", "horaemeta_data_dir", member.data_dir))
    for node in topology.nodes:
        for variable, path in _data_directories(node).items():
            claims[machine[node.host]].append(_Claim(node.host, "horaedb", "data", variable, path))
    processes: List[Member | Node] = [*topology.members, *topology.nodes]
    for process in processes:
        for variable, path in process.directories.items():
            daemon, kind, _dir = variable.rsplit("_", 2)
            claims[machine[process.host]].append(_Claim(process.host, daemon, kind, variable, path))
    return claims


def _every_claim(topology: Topology) -> Iterator[_Claim]:
    for claims in _claims(topology).values():
        yield from claims


@rule("paths.relative")
def relative_path(topology: Topology) -> Faults:
    for claim in _every_claim(topology):
        if not claim.path.startswith("/"):
            yield (claim.host,), "the %s directory %r is not an absolute path." % (claim.kind, claim.path), "Correct %s." % claim.variable


@rule("paths.shared")
def shared_path(topology: Topology) -> Faults:
    """Refuse directories with files of other programs. The daemon's user becomes their owner, and other users lose access."""
    for claim in _every_claim(topology):
        if claim.shared:
            yield (
                (claim.host,),
                "the %s directory %s contains files of other programs." % (claim.kind, claim.path),
                "Set %s to a directory of its own, such as %s." % (claim.variable, claim.usual),
            )


@rule("paths.temporary")
def temporary_path(topology: Topology) -> Faults:
    for claim in _every_claim(topology):
        if any(_is_inside(claim.path, folder) for folder in TEMPORARY):
            yield (
                (claim.host,),
                "the %s directory %s would be emptied by a reboot or a clean-up." % (claim.kind, claim.path),
                "Set %s to a permanent directory, such as %s. If the directory is already in use, stop the daemon and copy its files there."
                % (claim.variable, claim.usual),
            )


def data_and_logs(topology: Topology) -> List[str]:
    """Return the directories that the users of the two daemons will own."""
    return sorted({claim.path for claim in _every_claim(topology) if _is_daemon_owned(claim)})


def directories(topology: Topology) -> List[str]:
    """Return the directories of all daemons."""
    return sorted({claim.path for claim in _every_claim(topology)})


def unusable_links(topology: Topology, states: Mapping[str, HostState]) -> Faults:
    """Find links whose target a new daemon can't use. An installed daemon is skipped, so that it can be stopped while its disk is missing."""
    for claim in _every_claim(topology):
        state = states.get(claim.host)
        main_daemon = {"shard_keeper": "horaemeta", "meta_proxy": "horaedb"}.get(claim.daemon, claim.daemon)
        if state is None or claim.path not in state.links or main_daemon in state.installed:
            continue
        exists, target = state.links[claim.path]
        remedy = "Point the link to another directory, or change %s." % claim.variable
        if not exists:
            problem, remedy = "isn't a directory", "Mount its disk or create the directory, or change %s." % claim.variable
        elif any(_is_inside(target, folder) for folder in TEMPORARY):
            problem = "would be emptied by a reboot or a clean-up"
        elif claim.kind in ("data", "state", "install") and any(_is_inside(target, folder) for folder in HOMES):
            problem = "the daemon's sandbox (ProtectHome) hides"
        # foreign_places() checks the other directories.
        elif not _is_daemon_owned(claim) and claim.kind != "config" and replace(claim, path=target).shared:
            problem = "contains files of other programs"
        else:
            continue
        yield (claim.host,), "the %s directory %s is a link to %s, which %s." % (claim.kind, claim.path, target, problem), remedy


def _is_daemon_owned(claim: _Claim) -> bool:
    return claim.daemon in ("horaemeta", "horaedb") and claim.kind in ("data", "log")


def foreign_places(topology: Topology, states: Mapping[str, HostState]) -> Faults:
    """Find data and log directories that contain files of another user."""
    users = {(member.host, "horaemeta"): member.user for member in topology.members}
    users.update({(node.host, "horaedb"): node.user for node in topology.nodes})
    # If several daemons share a log directory, it belongs to the user of one of them.
    logs: DefaultDict[Tuple[str, str], List[str]] = defaultdict(list)
    for claim in _every_claim(topology):
        if claim.kind == "log":
            logs[claim.host, claim.path].append(users.get((claim.host, claim.daemon)) or SERVICE_USERS[claim.daemon])
    for claim in filter(_is_daemon_owned, _every_claim(topology)):
        state, user = states.get(claim.host), users[claim.host, claim.daemon]
        if state is None or claim.path not in state.places:
            continue
        owner, filled, real_path = state.places[claim.path]
        if real_path != claim.path and replace(claim, path=real_path).shared:
            message = "the %s directory %s is a link to %s, which contains files of other programs." % (claim.kind, claim.path, real_path)
            yield (claim.host,), message, "Point the link to a directory that only the daemon uses, or set %s to such a directory." % claim.variable
        elif filled and owner not in (user, *logs[claim.host, claim.path], state.runs.get(claim.daemon, {}).get("user")):
            yield (
                (claim.host,),
                "the %s directory %s isn't empty, and belongs to %s." % (claim.kind, claim.path, owner if not owner.isdigit() else "the user id " + owner),
                "Set %s to a directory of its own. If a daemon that was started by hand uses it, run horaedb.cluster.takeover. "
                "If these are its own files, for example on a reinstalled host: useradd --system %s; chown -R %s: %s"
                % (claim.variable, user, user, claim.path),
            )


@rule("paths.home")
def path_in_a_home(topology: Topology) -> Faults:
    """Refuse home directories, which ProtectHome hides. Logs are allowed, because systemd opens them first, and so are links to configurations."""
    for claim in _every_claim(topology):
        if claim.kind in ("data", "state", "install") and claim.path not in HOMES and any(_is_inside(claim.path, folder) for folder in HOMES):
            yield (
                (claim.host,),
                "the %s directory %s is in a home directory, which the daemon's sandbox (ProtectHome) hides from it." % (claim.kind, claim.path),
                "Set %s to a directory such as %s." % (claim.variable, claim.usual),
            )


def _must_be_separate(first: _Claim, second: _Claim) -> bool:
    """Return whether the two directories must be separate: neither equal nor inside each other."""
    if (first.host, first.daemon) == (second.host, second.daemon):
        # The programs belong to root. The owner of a parent directory could replace them.
        return "install" in (first.kind, second.kind)
    if first.daemon == second.daemon:
        # Another rule reports two names of one machine. Only their data would be lost.
        return first.kind == second.kind == "data"
    if first.kind == second.kind == "config":
        # Links in root's directories, each with its daemon's name.
        return False
    # Each log file has its daemon's name.
    return not (first.kind == second.kind == "log" and first.path == second.path)


@rule("paths.collide")
def one_path_twice(topology: Topology) -> Faults:
    for claims in _claims(topology).values():
        # Nearly every directory is inside a shared one, which another rule reports.
        for first, second in combinations([claim for claim in claims if not claim.shared], 2):
            if _must_be_separate(first, second) and (_is_inside(first.path, second.path) or _is_inside(second.path, first.path)):
                yield (
                    tuple(sorted({first.host, second.host})),
                    "%s (%s) and %s (%s) are the same directory or nested on one machine." % (first.path, first.variable, second.path, second.variable),
                    "Give each a directory of its own.",
                )
