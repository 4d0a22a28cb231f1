# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Reasons to refuse a run before anything is changed. Each message contains the remedy."""

from __future__ import annotations

import ipaddress
import re
import sys
from typing import Dict, List, NamedTuple, Sequence, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import ServiceFacts
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, Refused, generation_of

_LISTEN = "0A"
_WILDCARDS = ("0.0.0.0", "::", "")
_SOCKET = re.compile(r"socket:\[(\d+)\]\Z")


class Listener(NamedTuple):
    address: str
    port: int
    inode: str


def parse_endpoint(text: str) -> Tuple[str, int]:
    """Parse an address and a port of /proc/net/tcp or tcp6. The address consists of 32-bit words in the host's byte order."""
    digits, _colon, port = text.partition(":")
    address = ipaddress.ip_address(b"".join(int(digits[start : start + 8], 16).to_bytes(4, sys.byteorder) for start in range(0, len(digits), 8)))
    return str(getattr(address, "ipv4_mapped", None) or address), int(port, 16)


def listeners(table: str) -> List[Listener]:
    """Return the listening sockets in /proc/net/tcp or tcp6."""
    sockets = []
    for line in table.splitlines()[1:]:
        fields = line.split()
        if len(fields) > 9 and fields[3] == _LISTEN:
            sockets.append(Listener(*parse_endpoint(fields[1]), fields[9]))
    return sockets


def overlap(bind: str, other: str) -> bool:
    """Return True if two sockets with these addresses can't use the same port."""
    return bind == other or bind in _WILDCARDS or other in _WILDCARDS


def space(host: Host, needed_space: Dict[str, int]) -> None:
    """Refuse if there isn't enough space. `needed_space`: path -> bytes. A full file system can also prevent a rollback."""
    short = [(path, host.free(path), size) for path, size in needed_space.items() if host.free(path) < size]
    if short:
        raise Refused(
            "; ".join("%s has %s free, but %s are needed. Free some space there" % (p, _format_size(free), _format_size(size)) for p, free, size in short)
        )


def refuse_foreign_unit(host: Host, layout: Layout, host_state: ServiceFacts) -> None:
    """Refuse to replace units and masks that this collection hasn't created."""
    target = host.target(layout.unit)
    if target is not None:
        problem = (
            "masked (`systemctl unmask %s` undoes that)" % layout.service if target == "/dev/null" else "a link to %s: remove it" % target
        )
        raise Refused("%s is %s." % (layout.unit, problem))
    if host_state.unit is not None and host_state.current is None and generation_of(host_state.unit) is None:
        raise Refused(
            "%s exists but wasn't installed by this collection. To keep its cluster, run horaedb.cluster.takeover. If it is no longer needed, "
            "remove it: systemctl disable --now %s; rm %s"
            % (layout.unit, layout.service, layout.unit)
        )


def ports(host: Host, needed_ports: Sequence[int], bind: str) -> None:
    """Refuse if another process uses a port that the daemon needs. The message names the process."""
    tables = [(host.read("/proc/net/%s" % name) or b"").decode() for name in ("tcp", "tcp6")]
    taken = [listener for table in tables for listener in listeners(table) if listener.port in needed_ports and overlap(bind, listener.address)]
    if taken:
        holders = _holders(host, {listener.inode for listener in taken})
        lines = sorted(
            {"port %d is held by %s" % (listener.port, holders.get(listener.inode, "an unknown process")) for listener in taken}
        )
        raise Refused("%s: stop that process, or give the daemon another port." % "; ".join(lines))


def _holders(host: Host, inodes: Set[str]) -> Dict[str, str]:
    holders: Dict[str, str] = {}
    for pid in host.names("/proc"):
        if pid.isdigit():
            try:
                holders.update(_sockets(host, pid, inodes))
            except OSError:
                # The process has ended, or a container's root isn't allowed to inspect it. It stays without a name.
                continue
    return holders


def _sockets(host: Host, pid: str, inodes: Set[str]) -> Dict[str, str]:
    folder = "/proc/%s/fd" % pid
    links = [_SOCKET.match(host.target("%s/%s" % (folder, descriptor)) or "") for descriptor in host.names(folder)]
    held_here = {link.group(1) for link in links if link} & inodes
    if not held_here:
        return {}
    name = (host.read("/proc/%s/comm" % pid) or b"?").decode(errors="replace").strip()
    return dict.fromkeys(held_here, "pid %s (%s)" % (pid, name))


def _format_size(size: int) -> str:
    return "%.1f MiB" % (size / float(1 << 20))
