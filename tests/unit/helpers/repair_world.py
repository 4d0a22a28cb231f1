"""A fake cluster in which shards can be forgotten and restored. It follows rules measured on the real daemons.

- The leader writes each version of the shard map to etcd, but only reads it there when it is elected.
- transferLeader always returns success.
- A member that becomes leader while the type is dynamic runs the dynamic scheduler until the next change of leader.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import STABLE, ShardMap

from tests.unit.helpers.cluster_world import LEADER_KEY, READY, Reply, World, ok

MAPS = "/horaedb/v1/cluster/%020d/cluster_view/" % 0


class RepairWorld(World):
    def __init__(self, members: int = 3, nodes: int = 3, topology_type: str = "static") -> None:
        super().__init__(members, nodes, topology_type)
        self.home = dict(self.view)
        self.scheduler = topology_type
        self.transfers: list[tuple[int, str, str]] = []
        self.ignored_transfers = 0  # the number of transfers that are acknowledged but have no effect
        self.opens_as = READY
        self.reports_scheduler = True
        self.refused_resets = 0  # the number of requests to switch back to static that return an error
        self.ignored_resets = 0  # the number of such requests that return success but have no effect
        self.topology_types: list[str] = []
        self.tables = dict.fromkeys(range(8), 1)
        self.hooks: dict[str, Callable[[], None]] = {}  # path -> called once, before it is answered
        self.view_version = 0
        self.save_view()

    def save_view(self) -> None:
        """Write the leader's shard map as a new version."""
        self.view_version += 1
        self.store(ShardMap(0, self.view_version, STABLE, tuple(self.view), 1))

    def store(self, shard_map: ShardMap, suffix: bytes = b"") -> None:
        self.put(MAPS + "%020d" % shard_map.version, (shard_map.encode() + suffix).decode(errors="surrogateescape"))
        self.put(MAPS + "latest_version", "%020d" % shard_map.version)

    @property
    def stored(self) -> ShardMap:
        return ShardMap.decode(self.kv[MAPS + self.kv[MAPS + "latest_version"][0]][0].encode(errors="surrogateescape"))

    def delete_record(self) -> None:
        del self.kv[assignment.key("defaultCluster")]

    def delete_history(self) -> None:
        """Keep only the latest version of the shard map."""
        for version in range(1, self.view_version):
            del self.kv[MAPS + "%020d" % version]

    @property
    def entry(self) -> dict[str, Any]:
        return self.clusters[0]

    def write_record(self, **changes: Any) -> None:
        """Write the assignment record of the healthy cluster, with optional changes."""
        names = tuple(node.name for node in self.nodes.values())
        values = {"cluster": "defaultCluster", "topology_type": "static", "shards": self.home, "nodes": names, **changes}
        self.kv[assignment.key("defaultCluster")] = (Assignment(**values).to_json(), 7)

    def forget(self, *hosts: str, serving: bool = False) -> list[int]:
        """Remove the shards of these nodes from the shard map. With `serving`, the nodes keep running: only their heartbeats were lost."""
        names = [self.nodes[host].name for host in hosts]
        lost = [shard for shard, name in self.view if name in names]
        self.view = [entry for entry in self.view if entry[1] not in names]
        self.save_view()
        for host in () if serving else hosts:
            self.nodes[host].shards.clear()
        return lost

    def elect(self, host: str) -> None:
        self.leader = host
        self.term += 1
        self._load()

    def move(self, receiver: str, name: str) -> Reply:
        term = self.term
        reply = super().move(receiver, name)
        if self.term != term:
            self._load()
        return reply

    def revoke(self, lease: int) -> Reply:
        if self.locks.get(LEADER_KEY) == lease:
            self._load()
        return super().revoke(lease)

    def _load(self) -> None:
        self.scheduler = self.entry["TopologyType"]
        if self.topology_type == "dynamic":
            self.view = [(shard, node.name) for node in self.nodes.values() for shard in node.shards]
        else:
            self.view, self.view_version = list(self.stored.entries), self.stored.version

    def answer_more(self, host: str, method: str, path: str, body: Any) -> Reply:
        hook = self.hooks.pop(path, None)
        if hook:
            hook()
        if (method, path) == ("PUT", "/api/v1/clusters/defaultCluster"):
            assert body["procedureExecutingBatchSize"] == 4294967295, "the batch size must stay the same"
            return self._update(body["topologyType"])
        if path == "/debug/clusters/defaultCluster/enableSchedule" and self.reports_scheduler:
            message = "(#400)invalid topology type, cause:deploy mode could only get when topology type is dynamic"
            error = {"status": "error", "error": "(#500)get enableSchedule, cause:<nil>", "msg": message}
            return ok(False) if self.scheduler == "dynamic" else (500, error)
        if path == "/api/v1/getShardTables":
            # The answer always includes shard 0.
            return ok({str(shard): {"Shard": {}, "Tables": [{"ID": 1, "Name": "a_table"}] * self.tables[shard]} for shard in (0, *body["shardIDs"])})
        if (method, path) == ("DELETE", "/api/v1/nodeShards"):
            self.view = [entry for entry in self.view if entry[0] not in body["shardIDs"]]
            self.save_view()
            return ok([])
        if path == "/api/v1/transferLeader":
            self._transfer(body["shardID"], body["OldLeaderNodeName"], body["newLeaderNodeName"])
            return ok("success")
        return super().answer_more(host, method, path, body)

    def _update(self, topology_type: str) -> Reply:
        if topology_type == "static" and self.refused_resets:
            self.refused_resets -= 1
            return 500, {"status": "error", "error": "(#500)update cluster", "msg": "etcdserver: leader changed"}
        if topology_type == "static" and self.ignored_resets:
            self.ignored_resets -= 1
            return ok(0)
        self.entry["TopologyType"] = topology_type
        self.topology_types.append(topology_type)
        return ok(0)

    def _transfer(self, shard: int, old: str, new: str) -> None:
        self.transfers.append((shard, old, new))
        if self.ignored_transfers:
            self.ignored_transfers -= 1
            return
        for node in self.nodes.values():
            if node.name == new:
                node.shards[shard] = self.opens_as

    @property
    def is_intact(self) -> bool:
        """True if the shard map and the nodes have every shard on its original node, and both topology type and scheduler are static."""
        held = {shard: node.name for node in self.nodes.values() for shard, status in node.shards.items() if status == READY}
        at_home = dict(self.view) == held == self.home and len(self.view) == 8
        return at_home and self.entry["TopologyType"] == self.scheduler == "static"
