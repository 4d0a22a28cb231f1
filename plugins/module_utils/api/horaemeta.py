# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeMeta's HTTP API. Only this file contains a member's URL paths, except etcd's.

Success is HTTP 200 and `"status": "success"`. Other answers have `error` and a `msg` that contains a Go stack trace. A
follower forwards everything but /debug/leader to the leader, so it seems as dead as a hung leader.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Callable, Dict, Mapping, Sequence, Tuple, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import AnyPlace, BadAnswer, Client, Daemon, error_text, parse_answer

Read = TypeVar("Read")

# HoraeDB has no other schema.
SCHEMA = "public"


@dataclass(frozen=True)
class ClusterEntry:
    """A cluster's settings in HoraeMeta, which configuration files can't change after its creation. `id` is part of its keys in etcd."""

    name: str
    min_node_count: int
    shard_total: int
    topology_type: str
    batch_size: int
    id: int = 0


@dataclass(frozen=True)
class Diagnosis:
    """HoraeMeta's diagnosis. unregistered: shards without a data node. unready: shard -> its status and node."""

    unregistered: Tuple[int, ...]
    unready: Mapping[int, str]


@dataclass(frozen=True)
class TableEntry:
    """A table. created: Unix time in seconds, by HoraeMeta's clock."""

    id: int
    name: str
    created: float = 0.0
    schema_id: int = 0


class HoraeMeta:
    """One member. Every method raises http.CallFailed if it gets no valid answer."""

    def __init__(self, place: AnyPlace, client: Client) -> None:
        self._daemon = Daemon(place, client)

    @property
    def url(self) -> str:
        """The base URL of the last request."""
        return self._daemon.url

    def leader_url(self) -> str:
        """Return the client URL of the leader, as this member itself sees it; empty if there is none."""
        return str(self._request("GET", "/debug/leader") or "")

    def clusters(self) -> Tuple[ClusterEntry, ...]:
        """Return all clusters. The list may also be empty for a moment after an election."""
        return self._read("GET", "/api/v1/clusters", None, lambda data: tuple(_parse_cluster(entry) for entry in data or ()))

    def shard_nodes(self, cluster: str) -> Dict[int, Tuple[str, ...]]:
        """Return shard -> names of its data nodes, with repetitions."""
        return self._read("POST", "/api/v1/getNodeShards", {"ClusterName": cluster}, _parse_shard_nodes)

    def shard_map(self, cluster: str) -> Tuple[int, Dict[int, Tuple[str, ...]]]:
        """Return the version of the shard map that the leader uses, and the result of shard_nodes()."""
        body = {"ClusterName": cluster}
        return self._read("POST", "/api/v1/getNodeShards", body, lambda data: (int(data["ClusterTopologyVersion"]), _parse_shard_nodes(data)))

    def diagnose(self, cluster: str) -> Diagnosis:
        return self._read("GET", "/debug/diagnose/%s/shards" % cluster, None, _parse_diagnosis)

    def tables(self, cluster: str, shards: Sequence[int]) -> Dict[int, Tuple[TableEntry, ...]]:
        """Return shard -> its tables. HoraeMeta 2.1.0 always includes shard 0."""
        body = {"clusterName": cluster, "shardIDs": list(shards)}
        return self._read("POST", "/api/v1/getShardTables", body, _parse_tables)

    def unmap(self, cluster: str, shards: Sequence[int]) -> None:
        """Delete the mapping of these shards to data nodes. The nodes aren't notified."""
        self._request("DELETE", "/api/v1/nodeShards", {"clusterName": cluster, "shardIDs": list(shards)})

    def transfer_shard(self, cluster: str, shard: int, node: str) -> None:
        """Start moving a shard to a data node. Success doesn't mean that the shard will be opened there."""
        body = {"clusterName": cluster, "shardID": shard, "OldLeaderNodeName": "", "newLeaderNodeName": node}
        self._request("POST", "/api/v1/transferLeader", body)

    def close_shard(self, cluster: str, shard: int, node: str) -> None:
        """Start closing a shard on a data node. The API only has transfers, so this one leads to an address that no node can have."""
        body = {"clusterName": cluster, "shardID": shard, "OldLeaderNodeName": node, "newLeaderNodeName": "127.0.0.1:0"}
        self._request("POST", "/api/v1/transferLeader", body)

    def delete_table(self, cluster: str, table: str) -> None:
        """Delete only the metadata of a table. The data nodes aren't notified."""
        self._request("DELETE", "/api/v1/table", {"clusterName": cluster, "schemaName": SCHEMA, "table": table})

    def set_topology_type(self, cluster: str, topology_type: str, batch_size: int) -> None:
        """Change the type in the metadata. The running scheduler keeps its type until the next election."""
        body = {"topologyType": topology_type, "procedureExecutingBatchSize": batch_size}
        self._request("PUT", "/api/v1/clusters/%s" % cluster, body)

    def create_cluster(self, entry: ClusterEntry) -> None:
        """Create a cluster. It gets its shards once `min_node_count` data nodes have registered."""
        body = {"Name": entry.name, "NodeCount": entry.min_node_count, "ShardTotal": entry.shard_total, "topologyType": entry.topology_type}
        self._request("POST", "/api/v1/clusters", dict(body, procedureExecutingBatchSize=entry.batch_size))

    def procedures(self, cluster: str) -> Tuple[int, ...]:
        """Return the IDs of the running changes to shards."""
        return self._read("GET", "/api/v1/clusters/%s/procedure" % cluster, None, lambda data: tuple(int(entry["ID"]) for entry in data or ()))

    def frozen(self, cluster: str) -> bool:
        """Return True if shards aren't moved. Only for dynamic topology. The API's flag enableSchedule means the opposite of its name."""
        return bool(self._request("GET", "/debug/clusters/%s/enableSchedule" % cluster))

    def freeze(self, cluster: str, frozen: bool) -> None:
        """Freeze or unfreeze the shards, until the next change of leader. A leader that was elected less than 5 s ago panics."""
        self._request("PUT", "/debug/clusters/%s/enableSchedule" % cluster, {"enable": frozen})

    def affinities(self, cluster: str) -> Dict[int, int]:
        """Return shard -> number of other shards that its data node may have."""
        return self._read("GET", "/api/v1/clusters/%s/shardAffinities" % cluster, None, _parse_affinities)

    def add_affinity(self, cluster: str, shard: int, others: int) -> None:
        """Limit the other shards on a shard's data node, until the next change of leader. HoraeMeta also accepts unknown shards."""
        self._request("POST", "/api/v1/clusters/%s/shardAffinities" % cluster, [{"shardID": shard, "numAllowedOtherShards": others}])

    def remove_affinity(self, cluster: str, shard: int) -> None:
        self._request("DELETE", "/api/v1/clusters/%s/shardAffinities" % cluster, {"shardIDs": [shard]})

    def schedules_dynamically(self, cluster: str) -> bool:
        """Return True if the dynamic scheduler runs, which may differ from the type in the metadata. Only this scheduler can be frozen."""
        try:
            self.frozen(cluster)
        except BadAnswer as error:
            if "invalid topology type" in error.reason:
                return False
            raise
        return True

    def move_leader(self, member: str) -> None:
        """Move etcd's leadership, and with it HoraeMeta's, to the member with this name. Works on a hung member.

        Don't rely on the answer; check which member leads afterwards.
        """
        self._request("POST", "/api/v1/etcd/moveLeader", {"memberName": member})

    def promote_learner(self, member: str) -> None:
        """Give a learner a vote. HoraeMeta refuses while the learner isn't in sync."""
        self._request("POST", "/api/v1/etcd/promoteLearner", {"learnerName": member})

    def _request(self, method: str, path: str, body: Any = None) -> Any:
        """Return the `data` of HoraeMeta's answer. Raises BadAnswer unless its status is success."""
        answer = self._daemon.call(method, path, body)
        document = answer.json()
        if not isinstance(document, dict) or document.get("status") != "success":
            raise answer.bad("answered without success: %s" % error_text(answer))
        return document.get("data")

    def _read(self, method: str, path: str, body: Any, parse: Callable[[Any], Read]) -> Read:
        data = self._request(method, path, body)
        return parse_answer(self._daemon.url + path, data, parse)


def _parse_cluster(entry: Any) -> ClusterEntry:
    return ClusterEntry(
        name=str(entry["Name"]),
        min_node_count=int(entry["MinNodeCount"]),
        shard_total=int(entry["ShardTotal"]),
        topology_type=str(entry["TopologyType"]),
        batch_size=int(entry["ProcedureExecutingBatchSize"]),
        id=int(entry.get("ID", 0)),
    )


def _parse_shard_nodes(data: Any) -> Dict[int, Tuple[str, ...]]:
    shard_map: Dict[int, Tuple[str, ...]] = {}
    for entry in data["NodeShards"] or []:
        shard, node = int(entry["ShardInfo"]["ID"]), str(entry["ShardNode"]["NodeName"])
        shard_map[shard] = shard_map.get(shard, ()) + ((node,) if node else ())
    return shard_map


def _parse_diagnosis(data: Any) -> Diagnosis:
    unready = {int(shard): "%s on %s" % (entry["status"], entry["nodeName"]) for shard, entry in (data["unreadyShards"] or {}).items()}
    return Diagnosis(tuple(sorted(int(shard) for shard in data["unregisteredShards"] or [])), unready)


def _parse_affinities(data: Any) -> Dict[int, int]:
    """Read the list that HoraeMeta applies. The other scheduler has a list too."""
    return {int(entry["shardID"]): int(entry["numAllowedOtherShards"]) for entry in data["rebalanced_scheduler"]["Affinities"] or []}


def _parse_tables(data: Any) -> Dict[int, Tuple[TableEntry, ...]]:
    return {int(shard): tuple(map(_parse_table, entry["Tables"] or [])) for shard, entry in data.items()}


def _parse_table(entry: Any) -> TableEntry:
    return TableEntry(id=int(entry["ID"]), name=str(entry["Name"]), created=int(entry.get("CreatedAt", 0)) / 1000, schema_id=int(entry.get("SchemaID", 0)))
