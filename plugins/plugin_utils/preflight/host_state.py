# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The state of a host, from the output of the shell script in host_script.py."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import paths
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import PROXIED_ETCD, port_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_script import ROWS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.named_hosts import with_deployed_names


@dataclass(frozen=True)
class HostState:
    """The state of a host.

    `architecture`: as reported by the kernel, such as x86_64. `glibc`: empty if the host has another C library.
    `member_holds` and `node_holds`: whether the daemons' directories contain data.
    `member_used`: whether the member's cluster has ever been verified or has tables.
    `restored`: whether the member's metadata comes from an unfinished restore.
    `member_id`: etcd's ID of the member in that data; 0 if there is none or it can't be read.
    `places`: directory for data or logs -> its owner (numeric UID if the user doesn't exist), whether it has content, and its path without links.
    `links`: directory that is a link -> whether its target is a directory, and the target. `installed`: the daemons that have a unit.
    `runs`: daemon that is running, or is stopped and has data -> key of its file -> value at its start, including its user, install_dir and log_dir.
    The keeper and the proxy only have their directories and a list of addresses: `nodes` and `asks`.
    `packages`: missing package that can't be installed -> reason.
    `access`: `ufw`, `firewalld` and `selinux` if they are active; `https`, `exporter` and `backup` if they are installed; `rules` if the collection has
    written firewall rules, `table` if its table is loaded, and `admitted` if the host still has the addresses in those rules.
    """

    host: str
    uid: int
    architecture: str
    machine: str
    boot: str
    systemd: int
    python: Tuple[int, ...]
    member_holds: bool
    node_holds: bool
    runs: Mapping[str, Mapping[str, str]]
    member_used: bool = True
    restored: bool = False
    member_id: int = 0
    glibc: Tuple[int, ...] = ()
    places: Mapping[str, Tuple[str, bool, str]] = field(default_factory=dict)
    packages: Mapping[str, str] = field(default_factory=dict)
    access: Sequence[str] = field(default_factory=list)
    # Variables that the host got from a playbook, and that this run doesn't have.
    lacking_variables: Sequence[str] = field(default_factory=list)
    links: Mapping[str, Tuple[bool, str]] = field(default_factory=dict)
    installed: Sequence[str] = field(default_factory=list)
    # An interrupted takeover has left a former daemon. With `is_taken_over`, this run replaces it, and `runs` has its directories.
    has_unfinished_takeover: bool = False
    is_taken_over: bool = False
    # Missing data folder -> whether its daemon has been ready with it.
    missing_folders: Mapping[str, bool] = field(default_factory=dict)
    # MiB: the host's memory, and the memory for which the installed HoraeDB is configured. Before 0.7.0, that is 0.
    memory: int = 0
    sized_for: Optional[int] = None
    # The lines of current_rules.script(), by their keyword.
    firewall: Mapping[str, str] = field(default_factory=dict)

    def to_dict(self) -> Dict[str, Any]:
        return dict(self.__dict__, python=list(self.python), glibc=list(self.glibc))

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> HostState:
        return cls(**dict(data, python=tuple(data["python"]), glibc=tuple(data.get("glibc", ()))))


def parse(host: str, stdout: str) -> HostState:
    """Parse the script's output. Raises ValueError for any other text."""
    pairs = dict(line.partition("=")[::2] for line in stdout.splitlines() if "=" in line)
    if "uid" not in pairs or "node_holds" not in pairs:
        raise ValueError("the host's shell answered %r" % stdout[-200:])
    lines = [line.strip() for line in stdout.splitlines()]
    return HostState(
        host=host,
        uid=int(pairs["uid"] or -1),
        architecture=pairs.get("architecture", ""),
        machine=pairs.get("machine", ""),
        boot=pairs.get("boot", ""),
        systemd=int(pairs.get("systemd") or 0),
        python=_numbers(pairs.get("python", "")),
        member_holds=pairs.get("member_holds") == "yes",
        node_holds=pairs["node_holds"] == "yes",
        runs=runs_of(stdout),
        member_used=pairs.get("member_used") != "no",
        restored=pairs.get("restored") == "yes",
        glibc=_numbers(pairs.get("glibc", "").partition(" ")[2]),
        member_id=_member_id(bytes.fromhex(pairs.get("member_log", ""))),
        places=dict(_place(line) for line in lines if line.startswith("place ")),
        packages=dict(_package(line) for line in lines if line.startswith("package ")),
        access=access_of(stdout),
        firewall=dict(re.findall(r"^firewall (\w+) ?(.*)", "\n".join(lines), re.MULTILINE)),
        links=dict(_link(line) for line in lines if line.startswith("link ")),
        missing_folders=missing_folders_of(stdout),
        memory=sum(_numbers(pairs.get("memory", ""))) // 1024,
        sized_for=sum(_numbers(pairs["sized_for"])) if "sized_for" in pairs else None,
        has_unfinished_takeover="takeover" in pairs,
        installed=[line.split()[1] for line in lines if line.startswith("installed ")],
    )


def missing_folders_of(stdout: str) -> Dict[str, bool]:
    """Return HostState.missing_folders."""
    return {folder: used == "yes" for used, folder in re.findall(r"^absent (yes|no) (\S+)", stdout, re.MULTILINE)}


def access_of(stdout: str) -> List[str]:
    """Return HostState.access."""
    return [word for line in stdout.splitlines() if line.startswith("access=") for word in line.partition("=")[2].split()]


def _place(line: str) -> Tuple[str, Tuple[str, bool, str]]:
    _word, name, number, rest = line.split(" ", 3)
    filled, _space, paths = rest.partition(" ")
    real_path, _equals, path = paths.partition("=")
    return path, (number if name == "UNKNOWN" else name, filled == "filled", real_path)


def _link(line: str) -> Tuple[str, Tuple[bool, str]]:
    _word, path, kind, target = (line + " ").split(" ", 3)
    return path, (kind == "directory", target.strip())


def _package(line: str) -> Tuple[str, str]:
    _word, name, reason = (line + " ").split(" ", 2)
    return name, reason.strip()


def _numbers(version: str) -> Tuple[int, ...]:
    return tuple(int(part) for part in re.findall(r"\d+", version))


def _member_id(log: bytes) -> int:
    """Read the member ID from the start of etcd's write-ahead log: a frame with a checksum, then a frame with the member's and the cluster's ID in protobuf.

    A frame begins with its length in 8 bytes, the highest of which contains the padding. (etcd 3.5, server/storage/wal, and files of 3.4 and 3.5.)
    """
    start = 0
    for _frame in range(2):
        size, padding = int.from_bytes(log[start : start + 7], "little"), log[start + 7 : start + 8]
        record = log[start + 8 : start + 8 + size]
        start += 8 + size + (padding[0] & 7 if padding and padding[0] & 0x80 else 0)
        if record[:2] == b"\x08\x01":
            # type = 1 and crc = 2 are numbers, data = 3 is the message {member = 1, cluster = 2}.
            data = record[3 + len(_varint(record[3:])) :]
            return sum((byte & 0x7F) << 7 * place for place, byte in enumerate(_varint(data[3:]))) if data[2:3] == b"\x08" else 0
    return 0


def _varint(data: bytes) -> bytes:
    """Return the bytes of the number at the start of `data`. All but the last byte have the highest bit set."""
    end = next((place for place, byte in enumerate(data) if byte < 0x80), len(data))
    return data[: end + 1]


def runs_of(stdout: str) -> Dict[str, Dict[str, str]]:
    """Return daemon -> key -> value, see HostState.runs."""
    runs: Dict[str, Dict[str, str]] = {}
    for line in map(str.strip, stdout.splitlines()):
        if line.startswith("runs "):
            _word, daemon, pair = line.split(" ", 2)
            key, _equals, value = pair.partition("=")
            runs.setdefault(daemon, {})[key] = value.strip('"')
    # The environment overrides the file.
    keys = {row.environment: row.key for row in ROWS if row.environment}
    for values in runs.values():
        values.update({keys[name]: value for name, value in values.items() if name in keys})
        values.update({key: paths.normal(value) for key, value in values.items() if key.endswith("dir")})
    return runs


def same_machine(states: Sequence[HostState]) -> List[Tuple[str, ...]]:
    """Return groups of inventory names that mean one machine. Cloned disks have the same machine ID, but never the same boot ID."""
    hosts_by_machine: Dict[Tuple[str, str], List[str]] = {}
    for state in states:
        if state.machine and state.boot:
            hosts_by_machine.setdefault((state.machine, state.boot), []).append(state.host)
    return [tuple(sorted(hosts)) for hosts in hosts_by_machine.values() if len(hosts) > 1]


def new_hosts(topology: Topology, states: Mapping[str, HostState]) -> List[str]:
    """Return the hosts that lack a daemon which the inventory assigns to them."""
    daemons = [(member.host, "horaemeta") for member in topology.members] + [(node.host, "horaedb") for node in topology.nodes]
    return list(dict.fromkeys(host for host, daemon in daemons if host in states and daemon not in states[host].runs))


def by_host(states: Mapping[str, Optional[Mapping[str, Any]]]) -> Dict[str, HostState]:
    """Parse the known states. Hosts outside of --limit have none."""
    return {host: HostState.from_dict(data) for host, data in states.items() if data}


def with_former_places(topology: Topology, runs: Mapping[str, Mapping[str, Mapping[str, str]]]) -> Topology:
    """Add the former ports, addresses and names of daemons to the topology. Until their restart, daemons can only be reached there.

    `runs`: HostState.runs of the checked hosts.
    """
    topology = with_deployed_names(topology, runs)
    # Unknown for hosts outside of this run.
    contacted = [_contacted_members(runs[node.host]) if node.host in runs else None for node in topology.nodes]
    # A load balancer may use any port of a member.
    contacted += [] if topology.meta_endpoint in ("proxy", "direct") else [None]
    members = [_former_member(member, runs.get(member.host, {}).get("horaemeta", {}), contacted) for member in topology.members]
    nodes = [_former_node(node, runs.get(node.host, {}).get("horaedb", {})) for node in topology.nodes]
    return replace(topology, members=tuple(members), nodes=tuple(nodes))


def _contacted_members(runs: Mapping[str, Mapping[str, str]]) -> str:
    """Return the addresses of the members that the running HoraeDB uses, as written in its file or in its proxy's."""
    etcd_addrs = runs.get("horaedb", {}).get("cluster_deployment.etcd_client.server_addrs", "")
    return runs.get("horaedb-meta-proxy", {}).get("asks") or etcd_addrs if '"%s:' % PROXIED_ETCD in etcd_addrs else etcd_addrs


def _former_node(node: Node, runs: Mapping[str, str]) -> Node:
    name = "%s:%s" % (runs.get("node.addr"), runs.get("server.grpc_port"))
    address = runs.get("cluster_deployment.meta_client.meta_addr", "")
    return replace(
        node,
        former_http_port=_former_port(node.http_port, runs.get("server.http_port")),
        former_name=name if "node.addr" in runs and name != node.own_name else "",
        former_meta_addr=address if address != node.meta_addr else "",
    )


def _former_port(configured_port: int, running_port: Optional[str]) -> int:
    return int(running_port) if running_port and int(running_port) != configured_port else 0


def _former_member(member: Member, runs: Mapping[str, str], contacted: Sequence[Optional[str]]) -> Member:
    """Add the former client port to a member if it still uses that port, or still listens there because a data node uses it.

    `contacted`: for each data node the result of _contacted_members(), or None if unknown.
    """
    advertised = runs.get("advertise-client-urls", "").split(",")[0]
    port = _former_port(member.client_port, str(port_of(advertised) or ""))
    for url in [] if port else runs.get("client-urls", "").split(",")[1:]:
        # Compare only the port, because the address may have changed too.
        if any(addresses is None or ':%s"' % port_of(url) in addresses for addresses in contacted):
            port, advertised = port_of(url) or 0, "http://%s:%s" % (member.address, port_of(url))
    return replace(
        member,
        former_http_port=_former_port(member.http_port, runs.get("http-port")),
        former_client_port=port,
        former_client_url=advertised if advertised != member.client_url else "",
    )
