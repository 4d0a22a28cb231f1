"""Read a running cluster over HTTP, without code from the collection under test."""

from __future__ import annotations

import base64
import json
import pathlib
import socket
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from tests.support.inventory import hostvars, listed
from tests.support.traffic import Refused, get, post

NAME = "defaultCluster"
RECORD = "/ansible/horaedb.cluster/%s/assignment" % NAME
SHARDS = set(range(8))


def until(missing: Callable[[], str | None], timeout: float, interval: float = 0.2) -> None:
    """Poll `missing` until it returns None. After `timeout` seconds raise an AssertionError with its last answer."""
    deadline = time.monotonic() + timeout
    while (last := missing()) is not None:
        assert time.monotonic() < deadline, "%s, for %g s" % (last, timeout)
        time.sleep(interval)


def pass_time(seconds: float, since: float | None = None) -> None:
    """Wait until `seconds` after `since`, a moment of the monotonic clock. For tests that need an exact duration and have nothing to poll."""
    time.sleep(max(0.0, (time.monotonic() if since is None else since) + seconds - time.monotonic()))


@dataclass(frozen=True)
class Cluster:
    """The addresses of members and data nodes by inventory host. `http_port` belongs to the data nodes, `api_port` and `client_port` to the members.
    `names`: HoraeMeta's name of a data node by inventory host, if it differs from the address with the default port.
    """

    members: Mapping[str, str]
    nodes: Mapping[str, str]
    http_port: int = 5440
    api_port: int = 8080
    client_port: int = 2379
    names: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, inventory: pathlib.Path, members: str = "horaemeta", nodes: str = "horaedb") -> Cluster:
        values = hostvars(inventory)

        def addresses(group: str) -> dict[str, str]:
            return {host: values[host]["ansible_host"] for host in listed(inventory)[group]["hosts"]}

        return cls(addresses(members), addresses(nodes))

    def sql(self, host: str) -> str:
        """Return host:port for SQL on this data node, for traffic.sql."""
        return "%s:%d" % (self.nodes[host], self.http_port)

    def api(self, host: str) -> str:
        """Return the URL of HoraeMeta's API on this member."""
        return "http://%s:%d" % (self.members[host], self.api_port)

    @property
    def named(self) -> dict[str, str]:
        """Map HoraeMeta's names of the data nodes to inventory hosts."""
        return {self.names.get(host, "%s:8831" % address): host for host, address in self.nodes.items()}

    def leader(self) -> str:
        """Return the member that all members report as leader. Raise Refused if they disagree."""
        leaders = {get("%s/debug/leader" % self.api(host))["data"] for host in self.members}  # type: ignore[index]
        hosts = [host for host, address in self.members.items() if any(leaders == {"http://%s:%d" % (name, self.client_port)} for name in (address, host))]
        if len(hosts) != 1:
            raise Refused("the members don't agree who leads: %s" % leaders)
        return hosts[0]

    def move_leader(self, host: str) -> None:
        """Move the leadership to the member on `host`. Return when all members report it and it answers.
        If it hangs and recovers, the move is requested again.
        """
        until(lambda: self._moved(host), 60)

    def _moved(self, host: str) -> str | None:
        try:
            leader = self.leader()
            if leader == host:
                self.view()
                return None
            post("%s/api/v1/etcd/moveLeader" % self.api(leader), {"memberName": host}, timeout=10)
        except Refused as refused:
            return str(refused)
        return "%s doesn't lead" % host

    def view(self) -> dict[int, str]:
        """Return HoraeMeta's shard map: the data node's host for each shard."""
        url = "%s/api/v1/getNodeShards" % self.api(self.leader())
        entries = post(url, {"ClusterName": NAME})["data"]["NodeShards"] or []  # type: ignore[index]
        return {entry["ShardInfo"]["ID"]: self.named[entry["ShardNode"]["NodeName"]] for entry in entries}

    def ready(self, host: str) -> set[int]:
        """Return the shards that the data node reports as Ready."""
        return {shard["id"] for shard in get("http://%s/debug/shards" % self.sql(host)) if shard["status"] == "Ready"}  # type: ignore[attr-defined]

    def record(self) -> dict[int, str]:
        """Return the host of each shard, as recorded by the collection in the cluster's etcd."""
        url = "http://%s:%d/v3/kv/range" % (next(iter(self.members.values())), self.client_port)
        entries = post(url, {"key": base64.b64encode(RECORD.encode()).decode()})["kvs"]  # type: ignore[index]
        return {int(shard): self.named[node] for shard, node in json.loads(base64.b64decode(entries[0]["value"]))["shards"].items()}

    def problem(self) -> str | None:
        """Return why the cluster isn't healthy, or None: every shard must be mapped, and Ready on its data node."""
        try:
            view = self.view()
            if set(view) != SHARDS:
                return "the view has lost shards %s" % sorted(SHARDS - set(view))
            for host in self.nodes:
                mapped = {shard for shard, owner in view.items() if owner == host}
                if (ready := self.ready(host)) != mapped:
                    return "%s is mapped to shards %s and serves %s" % (host, sorted(mapped), sorted(ready))
        except Refused as refused:
            return str(refused)
        return None

    def assert_whole(self, timeout: float = 20) -> dict[int, str]:
        """Return the shard map after checking that it matches the record and the shards served by each node."""
        until(self.problem, timeout)
        assert (view := self.view()) == self.record()
        return view


@dataclass(frozen=True)
class Ported(Cluster):
    """A cluster whose data nodes change their HTTP port one after the other. Requests go to the port on which a node listens."""

    other_http_port: int = 0

    def sql(self, host: str) -> str:
        address = self.nodes[host]
        return "%s:%d" % (address, self.other_http_port if _listens(address, self.other_http_port) else self.http_port)


def _listens(address: str, port: int) -> bool:
    try:
        with socket.create_connection((address, port), 1):
            return True
    except OSError:
        return False
