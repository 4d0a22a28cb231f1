"""Cluster metadata in etcd, below <storage-root-path>/v1. Writes fail if the leader key has changed, except for changes of the shard map."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from typing import Any, Dict, List, Optional, Tuple

from common import protobuf
from common.etcd import Etcd, EtcdError, b64, drop, put

from horaemeta.model import EMPTY, PREPARE, STABLE, ClusterInfo, View

STATE_NUMBERS = {EMPTY: 0, PREPARE: 1, STABLE: 4}
TOPOLOGY_TYPES = ("unknown", "static", "dynamic")


@dataclass(frozen=True)
class Table:
    id: int
    name: str
    shard: int
    created_at: int
    schema_name: str = "public"
    schema: Dict[str, Any] = field(default_factory=dict)

    def to_json(self) -> Dict[str, Any]:
        """Return the table as in the HTTP API."""
        return {
            "ID": self.id,
            "Name": self.name,
            "SchemaID": 0,
            "SchemaName": self.schema_name,
            "PartitionInfo": {},
            "CreatedAt": self.created_at,
        }


@dataclass(frozen=True)
class Loaded:
    info: ClusterInfo
    view: View
    tables: List[Table]
    shard_versions: Dict[int, int]


def leader_key(root: str) -> str:
    return "%s/members/leader" % root


def encode_info(info: ClusterInfo) -> bytes:
    """Return the protobuf message Cluster."""
    numbers = {1: info.id, 3: info.min_node_count, 5: info.shard_total, 6: info.created_at, 8: info.modified_at, 11: info.batch_size}
    return protobuf.encode({**numbers, 2: info.name, 10: TOPOLOGY_TYPES.index(info.topology_type)})


def decode_info(value: bytes) -> ClusterInfo:
    message = protobuf.decode(value)
    number, nodes, shards, kind, batch_size, created, modified = (int(message.get(key, 0)) for key in (1, 3, 5, 10, 11, 6, 8))
    return ClusterInfo(number, str(message.get(2, "")), nodes, shards, TOPOLOGY_TYPES[kind], batch_size, created, modified)


def encode_view(cluster: int, view: View) -> bytes:
    """Return the protobuf message ClusterView."""
    entries = [protobuf.encode({4: protobuf.encode({1: shard, 3: node})}) for shard, node in view.entries]
    return b"".join([protobuf.encode({1: cluster, 2: view.version, 3: STATE_NUMBERS[view.state]}), *entries, protobuf.encode({6: int(time.time() * 1000)})])


def decode_view(value: bytes) -> View:
    numbers = {number: content for number, content in protobuf.fields(value) if isinstance(content, int)}
    entries = [protobuf.decode(content) for number, content in protobuf.fields(value) if number == 4 and isinstance(content, bytes)]
    state = next(name for name, number in STATE_NUMBERS.items() if number == numbers.get(3, 0))
    return View(state, numbers.get(2, 0), tuple((int(entry.get(1, 0)), str(entry[3])) for entry in entries))


class Store:
    def __init__(self, etcd: Etcd, root: str, id_step: int) -> None:
        self._etcd = etcd
        self.root = root
        self._base = root + "/v1"
        self._id_step = id_step
        self._leader_revision: Optional[int] = None
        self._ids: Dict[str, List[int]] = {}

    def begin_term(self, leader_revision: int) -> None:
        self._leader_revision = leader_revision
        self._ids = {}

    def _write(self, operations: List[Dict[str, Any]]) -> None:
        fence = {
            "key": b64(leader_key(self.root)),
            "target": "CREATE",
            "result": "EQUAL",
            "create_revision": str(self._leader_revision),
        }
        if not self._etcd.txn(operations, [fence]):
            raise EtcdError("this member no longer leads")

    def _cluster(self, cluster: int) -> str:
        return "%s/cluster/%020d" % (self._base, cluster)

    def next_id(self, what: str) -> int:
        """Return the next ID. IDs are reserved in batches; the rest of a batch is lost when the leader changes."""
        batch = self._ids.setdefault(what, [])
        if not batch:
            key = "%s/%s" % (self.root, what)
            counter = self._etcd.get(key)
            start = int(counter.value) if counter else 0
            self._write([put(key, str(start + self._id_step))])
            batch.extend(range(start, start + self._id_step))
        return batch.pop(0)

    def save_info(self, info: ClusterInfo) -> None:
        self._write([put("%s/cluster/info/%020d" % (self._base, info.id), encode_info(info))])

    def save_view(self, cluster: int, view: View, former: Optional[View] = None) -> None:
        """Write the shard map if its version is unchanged. The leader isn't checked: after its return, a leader that was cut off can still remove shards."""
        key = "%s/cluster_view/" % self._cluster(cluster)
        writes = [put(key + "%020d" % view.version, encode_view(cluster, view)), put(key + "latest_version", "%020d" % view.version)]
        if former is None:
            self._write(writes)
            return
        same_version = {"key": b64(key + "latest_version"), "target": "VALUE", "result": "EQUAL", "value": b64("%020d" % former.version)}
        if not self._etcd.txn(writes, [same_version]):
            raise EtcdError("(#500)storage update cluster view, cause:cluster view may have been modified, clusterID:%d" % cluster)

    def touch(self, cluster: int, node: str, milliseconds: int) -> None:
        """Record a heartbeat as a protobuf message with the node's name and the leader's time."""
        self._write([put("%s/node/%s" % (self._cluster(cluster), node), protobuf.encode({1: node, 3: milliseconds}))])

    def save_table(self, cluster: int, table: Table, shard_version: int) -> None:
        """The real record has no columns. The simulator keeps them in the unused description."""
        key, name_key = self._table_keys(cluster, table)
        record = protobuf.encode({1: table.id, 2: table.name, 4: json.dumps(table.schema), 5: table.created_at})
        view = self._view(cluster, table.shard, shard_version, [*self._read_view(cluster, table.shard)[1], table.id])
        self._write([put(key, record), put(name_key, "%020d" % table.id), *view])

    def drop_table(self, cluster: int, table: Table, shard_version: int) -> None:
        ids = [number for number in self._read_view(cluster, table.shard)[1] if number != table.id]
        self._write([*map(drop, self._table_keys(cluster, table)), *self._view(cluster, table.shard, shard_version, ids)])

    def create_shards(self, info: ClusterInfo) -> None:
        self._write([put("%s/schema/info/%020d" % (self._cluster(info.id), 0), protobuf.encode({2: info.id, 3: "public"}))])
        for shard in range(info.shard_total):
            self._write(self._view(info.id, shard, 0, []))

    def _table_keys(self, cluster: int, table: Table) -> Tuple[str, str]:
        schema = "%s/schema/%020d" % (self._cluster(cluster), 0)
        return "%s/table/%020d" % (schema, table.id), "%s/table_name_to_id/%s" % (schema, table.name)

    def _view(self, cluster: int, shard: int, version: int, ids: List[int]) -> List[Dict[str, Any]]:
        folder = "%s/shard_view/%020d/" % (self._cluster(cluster), shard)
        record = protobuf.encode({1: shard, 2: version, 3: protobuf.pack(ids), 4: int(time.time() * 1000)})
        return [put(folder + "latest_version", "%020d" % version), put(folder + "%020d" % version, record), drop(folder + "%020d" % (version - 1))]

    def _read_view(self, cluster: int, shard: int) -> Tuple[int, List[int]]:
        """Return the shard's version and the ids of its tables."""
        return self._read_views(cluster).get(shard, (0, []))

    def _read_views(self, cluster: int) -> Dict[int, Tuple[int, List[int]]]:
        values = {tuple(kv.key.split("/")[-2:]): kv.raw for kv in self._etcd.range(self._cluster(cluster) + "/shard_view/", prefix=True)}
        return {
            int(shard): (int(version), protobuf.unpack(dict(protobuf.fields(values[shard, version.decode()])).get(3, b"")))
            for (shard, name), version in values.items()
            if name == "latest_version"
        }

    def load(self) -> List[Loaded]:
        entries = self._etcd.range("%s/cluster/info/" % self._base, prefix=True)
        return [self._load_one(decode_info(kv.raw)) for kv in entries]

    def _load_one(self, info: ClusterInfo) -> Loaded:
        base = self._cluster(info.id)
        latest = self._etcd.get(base + "/cluster_view/latest_version")
        saved = self._etcd.get(base + "/cluster_view/" + latest.value) if latest else None
        view = decode_view(saved.raw) if saved else View()
        views = self._read_views(info.id)
        shards = {number: shard for shard, (_version, ids) in views.items() for number in ids}
        records = [{1: 0, **protobuf.decode(kv.raw)} for kv in self._etcd.range("%s/schema/%020d/table/" % (base, 0), prefix=True)]
        tables = [Table(record[1], record[2], shards[record[1]], record[5], "public", json.loads(record[4])) for record in records if record[1] in shards]
        return Loaded(info, view, tables, {shard: version for shard, (version, _ids) in views.items()})

    def shard_locks(self, cluster_name: str) -> Dict[int, str]:
        """Return the node that has the lock of each shard. The data nodes write these keys."""
        locks = self._etcd.range("%s/%s/shards/" % (self.root, cluster_name), prefix=True)
        return {int(kv.key.rsplit("/", 1)[1]): str(protobuf.decode(kv.raw).get(1, "")) for kv in locks}
