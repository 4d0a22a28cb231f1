# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The connections that a cluster needs, and the commands that test them. connection_probe.py runs on the hosts."""

from __future__ import annotations

import base64
import json
import pathlib
import shlex
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# Seconds. Long enough for the test of a hundred hosts, five at a time.
LISTEN = 60


@dataclass(frozen=True)
class Connection:
    """A port of a daemon on inventory host `host`. variable: the variable that sets the address."""

    host: str
    address: str
    port: int
    what: str
    variable: str


def required_connections(topology: Topology, host: str) -> list[Connection]:
    """Return every connection that this host opens.

    Proxies, shard keepers and this collection connect to all members and data nodes from any host, the host itself included.
    """
    connections = []
    for member in topology.members:
        connections.append(Connection(member.host, member.address, member.client_port, "HoraeMeta's etcd", "horaemeta_address"))
        # Members forward requests to the leader's client address.
        advertised = urlsplit(member.client_url).hostname or member.address
        connections.append(Connection(member.host, advertised, member.http_port, "HoraeMeta's HTTP API", "horaemeta_address"))
        if topology.member(host):
            advertised = urlsplit(member.peer_url).hostname or member.address
            connections.append(Connection(member.host, advertised, member.peer_port, "etcd among members", "horaemeta_address"))
    for node in topology.nodes:
        connections.append(Connection(node.host, node.server_addr, node.grpc_port, "HoraeDB's gRPC", "horaedb_server_addr"))
        connections.append(Connection(node.host, node.address, node.http_port, "HoraeDB's HTTP API", "horaedb_address"))
    return connections


def listen_command(python: str, topology: Topology, host: str, callers: Sequence[str]) -> str:
    """Report which ports of this host's daemons another program uses, and hold the free ones for the callers."""
    expected: dict[int, list[str]] = {}
    for caller in callers:
        for connection in required_connections(topology, caller):
            if connection.host == host:
                expected.setdefault(connection.port, []).append(caller)
    return _command(python, host=host, ports=dict(_ports(topology, host)), callers=expected, seconds=LISTEN)


def _ports(topology: Topology, host: str) -> Iterator[tuple[int, str]]:
    """Yield each port of the host's daemons, and the unit that may already use it. The unit is empty if the daemon still runs with another port."""
    for daemon, unit in ((topology.member(host), "horaemeta"), (topology.node(host), "horaedb")):
        for port in daemon.ports.values() if daemon else ():
            if daemon and port:
                yield port, "" if port == daemon.http_port and daemon.former_http_port else unit


def connect_command(python: str, topology: Topology, host: str, held: Mapping[str, Sequence[int]], listening: Sequence[str] = ()) -> str:
    """Connect from this host to all ports. held: the ports that listen_command holds, by host. listening: hosts on which every port must be open."""
    targets = [
        (connection.host, connection.address, connection.port, None if connection.host in listening else connection.port in held.get(connection.host, ()))
        for connection in required_connections(topology, host)
    ]
    return _command(python, host=host, targets=targets, peers=_peers(topology, host))


def addresses_command(python: str, topology: Topology, host: str) -> str:
    """Report the addresses from which this host connects to the others."""
    return _command(python, host=host, targets=[], peers=_peers(topology, host))


def _peers(topology: Topology, host: str) -> list[str]:
    if host not in topology.hosts:  # a monitoring host
        return sorted({member.address for member in topology.members} | {node.address for node in topology.nodes})
    return sorted({connection.address for connection in required_connections(topology, host) if connection.host != host})


def unreached(topology: Topology, host: str, reasons: Sequence[str]) -> list[dict[str, Any]]:
    """Return the failed connections, from the result of connect_command."""
    return [dict(vars(connection), why=reason) for connection, reason in zip(required_connections(topology, host), reasons) if reason]


def _command(python: str, **options: Any) -> str:
    source = pathlib.Path(__file__).with_name("connection_probe.py").read_bytes()
    packed = base64.b64encode(zlib.compress(source, 9)).decode()
    program = "import base64, zlib; exec(zlib.decompress(base64.b64decode('%s')))" % packed
    return shlex.join([python, "-sES", "-c", program, json.dumps(options)])


def parse(stdout: str) -> Mapping[str, Any]:
    """Parse the program's output. Raises ValueError for any other text."""
    result = json.loads(stdout)
    if not isinstance(result, dict):
        raise ValueError("no JSON object")
    return result
