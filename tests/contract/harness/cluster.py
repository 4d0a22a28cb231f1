"""A cluster of three members and three data nodes, simulated or real, with the ports and addresses of real hosts."""

from __future__ import annotations

import itertools
import json
import os
import pathlib
import shutil
import time
from dataclasses import dataclass, field
from typing import Any, Dict, List, Optional, Set, Tuple

from harness.network import MEMBERS, NODES, Host
from harness.process import Daemon, wait_for
from harness.proxy import MetaProxy
from harness.web import Reply, send_request, status_of

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
NAME = "defaultCluster"
JSON = {"content-type": "application/json"}
CLIENT, PEER, META_HTTP = 2379, 2380, 8080
HTTP, GRPC, MYSQL, POSTGRESQL = 5440, 8831, 3307, 5433
# An unused address in the tests' network.
UNUSED_ADDRESS = NODES + ".0.99:1"
# Seconds for which a member may be unavailable after its start: it sometimes crashes and is started again.
RETRY_SECONDS = 10.0


def find_etcd() -> str:
    for candidate in (os.environ.get("HORAE_SIM_ETCD"), shutil.which("etcd"), str(CACHE / "horaedb.cluster/tools/usr/bin/etcd")):
        if candidate and os.access(candidate, os.X_OK):
            return candidate
    raise AssertionError(
        "the contract tests need an etcd: install etcd-server, or set HORAE_SIM_ETCD to its binary, "
        "or unpack Debian's etcd-server into %s" % (CACHE / "horaedb.cluster/tools")
    )


@dataclass(frozen=True)
class Binaries:
    meta: str
    db: str
    real: bool


@dataclass(frozen=True)
class Settings:
    """The settings of a cluster. The defaults are those of the collection."""

    members: int = 3
    nodes: int = 3
    node_count: int = 3
    shard_total: int = 8
    topology: str = "static"
    lease: str = "3s"
    timeout: str = "2s"
    lock_ttl: int = 30
    fast_reacquire: bool = True
    start_timeout_ms: int = 30000
    proxy: bool = True
    store: Dict[str, Any] = field(default_factory=dict)
    wal: Dict[str, Any] = field(default_factory=dict)


class Cluster:
    """A cluster with its own network number. Each member runs on its own host."""

    _numbers = itertools.count(1)

    def __init__(self, root: pathlib.Path, binaries: Binaries, settings: Settings) -> None:
        self.root = root
        self.settings = settings
        self._binaries = binaries
        self._number = next(self._numbers)
        self.hosts: List[Host] = []
        self.members: List[Daemon] = []
        self.nodes: List[Daemon] = []
        self.proxy: Optional[MetaProxy] = None
        root.mkdir(parents=True, exist_ok=True)
        for index in range(settings.members):
            self.hosts.append(Host(self.member_addr(index)))
            self.members.append(self.member(index))
        for _ in range(settings.nodes):
            self.add_node()

    def member_addr(self, index: int) -> str:
        return "%s.%d.%d" % (MEMBERS, self._number, index + 1)

    def node_addr(self, index: int) -> str:
        return "%s.%d.%d" % (NODES, self._number, index + 1)

    def node_name(self, index: int) -> str:
        return "%s:%d" % (self.node_addr(index), GRPC)

    def etcd(self, index: int) -> str:
        return "http://%s:%d" % (self.member_addr(index), CLIENT)

    def api(self, index: int) -> str:
        return "http://%s:%d" % (self.member_addr(index), META_HTTP)

    def db(self, index: int) -> str:
        return "http://%s:%d" % (self.node_addr(index), HTTP)

    def peer(self, index: int) -> str:
        return "http://%s:%d" % (self.member_addr(index), PEER)

    def data(self, index: int) -> pathlib.Path:
        return self.root / ("db%d" % (index + 1)) / "data"

    def meta_data(self, index: int) -> pathlib.Path:
        return self.root / ("m%d" % (index + 1)) / "data"

    def initial_cluster(self) -> str:
        return ",".join("m%d=%s" % (i + 1, self.peer(i)) for i in range(self.settings.members))

    def member(self, index: int, state: str = "new", environment: Optional[Dict[str, str]] = None, **changes: Any) -> Daemon:
        home = self.root / ("m%d" % (index + 1))
        home.mkdir(exist_ok=True)
        values: Dict[str, Any] = {
            "node-name": "m%d" % (index + 1),
            "addr": self.member_addr(index),
            "data-dir": str(self.meta_data(index)),
            "client-urls": self.etcd(index),
            "advertise-client-urls": self.etcd(index),
            "peer-urls": self.peer(index),
            "advertise-peer-urls": self.peer(index),
            "initial-cluster": self.initial_cluster(),
            "initial-cluster-state": state,
            "http-port": META_HTTP,
            "default-cluster-node-count": self.settings.node_count,
            "default-cluster-shard-total": self.settings.shard_total,
            "topology-type": self.settings.topology,
            "etcd-start-timeout-ms": self.settings.start_timeout_ms,
            **changes,
        }
        config = home / "horaemeta.toml"
        config.write_text("".join("%s = %s\n" % (key, json.dumps(value)) for key, value in values.items()))
        variables = {"HORAE_SIM_ETCD": find_etcd(), **(environment or {})}
        command = self.hosts[index].command(self._binaries.meta, "--config", str(config))
        return Daemon("m%d" % (index + 1), command, home / "log", variables)

    def add_node(self) -> int:
        index = len(self.nodes)
        self.nodes.append(self.node(index))
        return index

    def node_config(self, index: int, **changes: Dict[str, Any]) -> Dict[str, Dict[str, Any]]:
        """Return a data node's configuration. `changes` is merged into it, table by table (`__` for a dot)."""
        settings, data = self.settings, str(self.data(index))
        meta = self.proxy.url if self.proxy else self.etcd(0)
        tables: Dict[str, Dict[str, Any]] = {
            "node": {"addr": self.node_addr(index)},
            "server": {
                "bind_addr": self.node_addr(index),
                "http_port": HTTP,
                "grpc_port": GRPC,
                "mysql_port": MYSQL,
                "postgresql_port": POSTGRESQL,
            },
            "tracing": {"dir": data + "/tracing"},
            "analytic.wal": dict(settings.wal) or {"type": "Local", "data_dir": data},
            "analytic.storage": {"disk_cache_dir": data},
            "analytic.storage.object_store": dict(settings.store) or {"type": "Local", "data_dir": data},
            "cluster_deployment": {"mode": "WithMeta"},
            "cluster_deployment.meta_client": {
                "cluster_name": NAME,
                "meta_addr": meta,
                "lease": settings.lease,
                "timeout": settings.timeout,
            },
            "cluster_deployment.etcd_client": {
                "server_addrs": ["%s:%d" % (self.member_addr(i), CLIENT) for i in range(settings.members)],
                "shard_lock_lease_ttl_sec": settings.lock_ttl,
                "enable_shard_lock_fast_reacquire": settings.fast_reacquire,
            },
        }
        for name, values in changes.items():
            tables.setdefault(name.replace("__", "."), {}).update(values)
        return tables

    def node(self, index: int, supervised: bool = True, **changes: Dict[str, Any]) -> Daemon:
        home = self.root / ("db%d" % (index + 1))
        home.mkdir(exist_ok=True)
        config = home / "horaedb.toml"
        config.write_text(to_toml(self.node_config(index, **changes)))
        return Daemon("db%d" % (index + 1), [self._binaries.db, "--config", str(config)], home / "log", {}, supervised)

    def start(self) -> Cluster:
        """Start members and data nodes, and wait until every shard in the shard map is Ready."""
        self.start_members()
        self.start_nodes()
        self.wait_ready()
        return self

    def start_members(self) -> None:
        for member in self.members:
            member.start()
        self.wait_members_healthy(30)
        if self.settings.proxy and self.proxy is None:
            self.proxy = MetaProxy({self.backend(i): self.health(i) for i in range(self.settings.members)})
            wait_for("proxy", lambda: self.proxy and self.proxy.backend, 10)
        self.wait_leader()

    def start_nodes(self) -> None:
        for index in range(len(self.nodes)):
            # Write the configuration again, because the proxy's port wasn't known before.
            self.nodes[index] = self.node(index)
            self.nodes[index].start()

    def wait_members_healthy(self, timeout: float) -> None:
        wait_for("members healthy", lambda: all(self.is_healthy(i) for i in range(self.settings.members)), timeout)

    def wait_leader(self, timeout: float = 30) -> str:
        """Return the leader's name as soon as it lists its clusters."""
        return wait_for("a leader that lists its cluster", lambda: self.leader() if self.clusters() else None, timeout)

    def wait_ready(self, timeout: float = 40) -> None:
        wait_for("every shard Ready on its mapped node", self.is_ready, timeout, 0.2)

    def stop(self) -> None:
        if self.proxy:
            self.proxy.close()
        for daemon in [*self.nodes, *self.members]:
            daemon.kill()
        for host in self.hosts:
            host.close()

    def backend(self, index: int) -> Tuple[str, int]:
        """Return the address for the data nodes' requests to this member."""
        return self.member_addr(index), CLIENT

    def health(self, index: int) -> List[str]:
        """Return the URLs for health checks. etcd's detects a lost quorum.
        HoraeMeta's shows that the start is complete: before that, a heartbeat crashes the member.
        """
        return [self.etcd(index) + "/health", self.api(index) + "/api/v1/health"]

    def is_healthy(self, index: int) -> bool:
        return all(status_of(url) == 200 for url in self.health(index))

    def leader(self) -> Optional[str]:
        """Return the leader's name if all running members agree."""
        endpoints = {self.reported_leader(index) for index, member in enumerate(self.members) if member.is_running()}
        if len(endpoints) != 1:
            return None
        endpoint = endpoints.pop()
        return next((m.name for i, m in enumerate(self.members) if self.etcd(i) == endpoint and m.is_running()), None)

    def reported_leader(self, index: int) -> Optional[str]:
        """Return the URL of the leader that a member reports, or None if the member doesn't answer."""
        try:
            reply = send_request("GET", self.api(index) + "/debug/leader", timeout=2)
        except OSError:
            return None
        return str(reply.body["data"]) if reply.status == 200 else None

    def hung_members(self) -> List[str]:
        """Return members that an election has deadlocked: they report themselves as leader, but two cluster list requests time out."""
        running_members = [(index, member.name) for index, member in enumerate(self.members) if member.is_running()]
        return [
            name
            for index, name in running_members
            if self.reported_leader(index) == self.etcd(index) and not any(self._responds(index) for _ in "12")
        ]

    def _responds(self, index: int) -> bool:
        """Return True if the member answers, even with an error."""
        try:
            send_request("GET", self.api(index) + "/api/v1/clusters", timeout=2)
        except TimeoutError:
            return False
        except OSError:
            pass
        return True

    def describe(self) -> str:
        """Describe the state of the cluster, for finding out why a scenario failed: running processes, reported leaders, and shards."""
        members = ["%s reports the leader %s" % (m.name, self.reported_leader(i)) if m.is_running() else m.describe_exit() for i, m in enumerate(self.members)]
        nodes = ["%s has %s" % (n.name, self.shards(i)) if n.is_running() else n.describe_exit() for i, n in enumerate(self.nodes)]
        return "; ".join([*members, *nodes, "the shard map is %s" % self.shard_map()])

    def leader_index(self) -> int:
        name = wait_for("one leader", self.leader, 30)
        return [member.name for member in self.members].index(name)

    def meta(self, method: str, path: str, body: Any = None, retry_seconds: float = RETRY_SECONDS, **options: Any) -> Reply:
        """Send a request to a running member, which forwards it. Try the other members, repeatedly, if it can't be reached."""
        deadline = time.monotonic() + retry_seconds
        for attempt in itertools.count():
            running_indexes = [i for i, member in enumerate(self.members) if member.is_running()] or [0]
            try:
                return send_request(method, self.api(running_indexes[attempt % len(running_indexes)]) + path, body, **options)
            except OSError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)
        raise AssertionError("unreachable: the attempts never end")

    def clusters(self) -> List[Dict[str, Any]]:
        try:
            reply = self.meta("GET", "/api/v1/clusters", retry_seconds=0, timeout=3)
        except OSError:
            return []
        return list(reply.body["data"]) if reply.status == 200 else []

    def shard_map(self) -> Dict[int, str]:
        """Return the data node's name for each mapped shard; empty if there is no answer."""
        try:
            reply = self.meta("POST", "/api/v1/getNodeShards", {"ClusterName": NAME}, retry_seconds=0, timeout=3)
        except OSError:
            return {}
        if reply.status != 200:
            return {}
        return {entry["ShardInfo"]["ID"]: entry["ShardNode"]["NodeName"] for entry in reply.body["data"]["NodeShards"]}

    def shards(self, index: int) -> Dict[int, str]:
        """Return the status of each shard as reported by the data node."""
        try:
            reply = send_request("GET", self.db(index) + "/debug/shards", timeout=2)
        except OSError:
            return {}
        return {entry["id"]: entry["status"] for entry in reply.body} if reply.status == 200 else {}

    def is_ready(self) -> bool:
        shard_map = self.shard_map()
        if set(shard_map) != set(range(self.settings.shard_total)):
            return False
        reported_shards = {shard: (self.node_name(i), status) for i in range(len(self.nodes)) for shard, status in self.shards(i).items()}
        return all(reported_shards.get(shard) == (node, "Ready") for shard, node in shard_map.items())

    def shards_mapped_to(self, index: int) -> Set[int]:
        return {shard for shard, node in self.shard_map().items() if node == self.node_name(index)}

    def shard_counts(self) -> List[int]:
        return [len(self.shards_mapped_to(i)) for i in range(len(self.nodes))]

    def sql(self, index: int, query: str, timeout: float = 10) -> Reply:
        return send_request("POST", self.db(index) + "/sql", {"query": query}, headers=JSON, timeout=timeout)

    def move_leader(self) -> str:
        """Move the leadership to another member. Return when all members report it."""
        old = self.leader_index()
        target = next(m.name for i, m in enumerate(self.members) if i != old and m.is_running())
        reply = send_request("POST", self.api(old) + "/api/v1/etcd/moveLeader", {"memberName": target})
        assert reply.body == {"status": "success", "data": "ok"}, reply
        wait_for("leader moved to " + target, lambda: self.leader() == target, 15)
        return target

    def tables_on(self, index: int) -> List[str]:
        return [row["Tables"] for row in self.sql(index, "SHOW TABLES").body["rows"]]

    def owner_of(self, table: str) -> int:
        """Return the index of the node that has the table."""
        return next(i for i in range(len(self.nodes)) if table in self.tables_on(i))


def to_toml(tables: Dict[str, Dict[str, Any]]) -> str:
    return "\n".join(
        "[%s]\n%s" % (name, "".join("%s = %s\n" % (k, toml_value(v)) for k, v in values.items())) for name, values in tables.items()
    )


def toml_value(value: Any) -> str:
    if isinstance(value, dict):
        return "{ %s }" % ", ".join("%s = %s" % (key, toml_value(item)) for key, item in value.items())
    return json.dumps(value)
