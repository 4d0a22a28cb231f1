# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The data model of a HoraeDB cluster.

All addresses, names and paths in the collection come from :class:`Topology`: initial-cluster, etcd addresses, node names, proxy back ends, probes and
the report. It is immutable and built once from variables. It can be converted to a dict and back without loss, so that Jinja can pass it to modules.
"""

from __future__ import annotations

import dataclasses
import json
from dataclasses import dataclass, field
from typing import Any, Dict, Mapping, Optional, Tuple, Union


@dataclass(frozen=True)
class Place:
    """The URL of a daemon. `former`: its URL until the next restart, if that restart changes the port; otherwise empty."""

    url: str
    former: str = ""

    @classmethod
    def at(cls, address: str, port: int, former_port: int) -> Place:
        return cls("http://%s:%d" % (address, port), "http://%s:%d" % (address, former_port) if former_port else "")


@dataclass(frozen=True)
class Member:
    """A HoraeMeta process. `node_count` and similar fields have the values in effect on this member."""

    host: str
    name: str
    address: str
    http_port: int
    client_port: int
    peer_port: int
    data_dir: str
    node_count: int
    shard_total: int
    topology_type: str
    cluster_name: str
    root_path: str
    client_url: str
    peer_url: str
    # All ports on which the process listens, by variable, without the keeper's. Mappings can't be hashed.
    ports: Mapping[str, int] = field(hash=False)
    # Other settings from variables, by variable. No code uses them by name.
    other_keys: Mapping[str, Any] = field(hash=False)
    # Directories of logs, configuration and programs, by variable, including the host's keeper's. Data directories have their own fields.
    directories: Mapping[str, str] = field(hash=False)
    # Port of the shard keeper's status page; 0 without a keeper.
    keeper_port: int
    user: str
    # Port and URL until the next restart, if they were changed; otherwise 0 and empty.
    former_http_port: int
    former_client_port: int
    former_client_url: str
    # The address comes from ansible_ssh_host, so an earlier release may have used the inventory name instead (preflight/named_hosts.py).
    has_ssh_address: bool = False

    @property
    def data_folders(self) -> Tuple[str, ...]:
        """The folders that the first start creates. If one is missing later, so is its disk."""
        return (self.data_dir + "/etcd",)

    @property
    def api(self) -> Place:
        """HoraeMeta's HTTP API, which listens on every interface, whatever `addr` contains."""
        return Place.at(self.address, self.http_port, self.former_http_port)

    @property
    def etcd(self) -> Place:
        """The embedded etcd: gRPC, /health and the JSON gateway."""
        return Place.at(self.address, self.client_port, self.former_client_port)

    @property
    def leader_urls(self) -> Tuple[str, ...]:
        """The URLs under which HoraeMeta may report this member as the leader, without a final slash."""
        by_name = "http://%s:%d" % (self.host, self.client_port) if self.has_ssh_address else ""
        return tuple(url.rstrip("/") for url in (self.client_url, self.etcd.url, self.former_client_url, self.etcd.former, by_name) if url)


@dataclass(frozen=True)
class Node:
    """A HoraeDB process (a data node). Addresses and names are those in effect on this node."""

    host: str
    address: str
    server_addr: str
    bind_addr: str
    http_port: int
    grpc_port: int
    # As in Member; `directories` includes the proxy's.
    ports: Mapping[str, int] = field(hash=False)
    other_keys: Mapping[str, Any] = field(hash=False)
    directories: Mapping[str, str] = field(hash=False)
    data_dir: str
    cluster_name: str
    root_path: str
    meta_addr: str
    etcd_addrs: Tuple[str, ...]
    store: str
    store_dir: str
    wal: str
    wal_dir: str
    lease: str
    lock_ttl: int
    user: str
    # Port until the next restart, if `http_port` was changed; otherwise 0.
    former_http_port: int
    # Name until move.yml moves the node, if its address or gRPC port was changed; otherwise empty.
    former_name: str
    # HoraeMeta address until the next restart, if it was changed, for example by a new proxy port; otherwise empty.
    former_meta_addr: str
    # `server.auth.source` if authentication is on; otherwise empty.
    users_file: str = ""
    has_data_keeper: bool = False
    has_ssh_address: bool = False

    @property
    def data_folders(self) -> Tuple[str, ...]:
        """As in Member. Remote storage has none."""
        return tuple("%s/%s" % (parent, name) for parent, name in ((self.wal_dir, "manifest"), (self.store_dir, "store")) if parent)

    @property
    def keeper_hooks(self) -> str:
        return self.directories["horaedb_data_keeper_install_dir"] + "/current/hooks.sh"

    @property
    def name(self) -> str:
        """The node's name in HoraeMeta."""
        return self.former_name or self.own_name

    @property
    def own_name(self) -> str:
        """The name under which its next process registers: `{node.addr}:{server.grpc_port}`."""
        return "%s:%d" % (self.server_addr, self.grpc_port)

    @property
    def grpc(self) -> Tuple[str, int]:
        """The gRPC address, as reached from the deployer."""
        return self.address, int(self.name.rpartition(":")[2])

    @property
    def http(self) -> Place:
        """The HTTP address, as reached from the deployer."""
        return Place.at(self.address, self.http_port, self.former_http_port)

    @property
    def remote(self) -> bool:
        """True if the node stores data outside its own disk."""
        return self.store not in ("", "Local") or self.wal not in ("", "Local", "RocksDB")


@dataclass(frozen=True)
class Topology:
    """A complete cluster."""

    cluster: str
    topology_type: str
    shard_total: int
    node_count: int
    root_path: str
    meta_endpoint: str
    proxy_port: int
    members: Tuple[Member, ...]
    nodes: Tuple[Node, ...]

    def member(self, host: str) -> Optional[Member]:
        """Return the member on inventory host `host`, if any."""
        return next((m for m in self.members if m.host == host), None)

    def node(self, host: str) -> Optional[Node]:
        """Return the data node on inventory host `host`, if any."""
        return next((n for n in self.nodes if n.host == host), None)

    def node_named(self, name: str) -> Optional[Node]:
        """Return the data node with this name in HoraeMeta, if it is in the inventory."""
        return next((n for n in self.nodes if n.name == name), None)

    @property
    def hosts(self) -> Tuple[str, ...]:
        """All inventory hosts without repetitions, members first."""
        return tuple(dict.fromkeys([m.host for m in self.members] + [n.host for n in self.nodes]))

    @property
    def quorum(self) -> int:
        """The number of healthy members that the cluster needs."""
        return len(self.members) // 2 + 1

    @property
    def static(self) -> bool:
        return self.topology_type == "static"

    @property
    def initial_cluster(self) -> str:
        """HoraeMeta's `initial-cluster`, which is the same on every member."""
        return ",".join("%s=%s" % (m.name, m.peer_url) for m in self.members)

    def to_dict(self) -> Dict[str, Any]:
        """Return a dict of JSON types, the inverse of :meth:`from_dict`."""
        data = dataclasses.asdict(self)
        for node in data["nodes"]:
            node["etcd_addrs"] = list(node["etcd_addrs"])
        data["members"] = list(data["members"])
        data["nodes"] = list(data["nodes"])
        return data

    @classmethod
    def from_dict(cls, data: Union[str, Mapping[str, Any]]) -> Topology:
        """Create a topology from a dict or from the JSON text of the filter checked_topology. Raises TypeError if a key is missing or unknown."""
        rest = dict(json.loads(data) if isinstance(data, str) else data)
        members = tuple(Member(**m) for m in rest.pop("members"))
        nodes = tuple(Node(**dict(n, etcd_addrs=tuple(n["etcd_addrs"]))) for n in rest.pop("nodes"))
        return cls(members=members, nodes=nodes, **rest)
