# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeMeta's records of the tables and their shards (server/storage/key_path.go). They contain no address, so they fit any cluster.

schema/info/<schema>                          the message Schema
schema/<schema>/table/<id>                    the message Table: 1 id, 2 name, 3 schema, 6 partitioning
schema/<schema>/table_name_to_id/<name>       the id
shard_view/<shard>/latest_version             the number of the next key
shard_view/<shard>/<version>                  the message ShardView: 1 shard, 2 version, 3 table ids
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any, Callable, Dict, Iterable, List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# A part of a partitioned table is a table of its own. The partitioned table itself has no shard.
PART = re.compile(r"__(.+)_[0-9]+")
# Seconds for the request that reads all tables.
TIMEOUT = 5.0
# More tables than are created between two backups. A data node finds rows by the table id alone, so no id may be used again.
SKIPPED_IDS = 1_000_000


@dataclass(frozen=True)
class Table(TableEntry):
    """record: HoraeMeta's message in hexadecimal digits, which a restore writes back unchanged."""

    record: str = ""
    is_partitioned: bool = False

    @classmethod
    def decode(cls, record: str) -> Table:
        values: Dict[int, Any] = dict(metadata.fields(bytes.fromhex(record)))
        return cls(values.get(1, 0), values[2].decode(), schema_id=values.get(3, 0), record=record, is_partitioned=6 in values)


@dataclass(frozen=True)
class Catalog:
    """schemas: key -> record in hexadecimal digits. shards: the ids of their tables."""

    schemas: Mapping[str, str]
    tables: Mapping[int, Table]
    shards: Mapping[int, Sequence[int]]

    @classmethod
    def parse(cls, keys: Mapping[str, bytes], prefix: str) -> Catalog:
        values = {key[len(prefix) :]: value for key, value in keys.items() if key.startswith(prefix)}
        tables = [Table.decode(value.hex()) for key, value in values.items() if re.fullmatch(r"schema/\d+/table/\d+", key)]
        shards = {}
        for match in filter(None, map(re.compile(r"(shard_view/(\d+)/)latest_version").fullmatch, values)):
            view: Dict[int, Any] = dict(metadata.fields(values[match[1] + values[match[0]].decode()]))
            shards[int(match[2])] = list(metadata.unpack(view.get(3, b"")))
        return cls({key: value.hex() for key, value in values.items() if key.startswith("schema/info/")}, {table.id: table for table in tables}, shards)

    def of_shards(self, *shards: int) -> List[Table]:
        """Return the tables of these shards, and the partitioned tables that have a part there."""
        return self.with_parents([self.tables[number] for shard in shards for number in self.shards.get(shard, ()) if number in self.tables])

    def with_parents(self, tables: Sequence[Table]) -> List[Table]:
        names = {match[1] for match in (PART.fullmatch(table.name) for table in tables) if match}
        return [*tables, *(table for table in self.tables.values() if table.is_partitioned and table.name in names)]


def prefix_in(keys: Mapping[str, bytes], topology: Topology) -> str:
    """Return the prefix of the cluster's keys. Raises ValueError."""
    for key, value in keys.items():
        if key.startswith(topology.root_path + "/v1/cluster/info/") and (2, topology.cluster.encode()) in metadata.fields(value):
            return metadata.cluster_prefix(topology.root_path, int(key.rpartition("/")[2]))
    raise ValueError("the metadata has no cluster %s below %s" % (topology.cluster, topology.root_path))


class StoredCatalog:
    """The catalog in a running etcd. Only a new leader loads its changes. Every method raises CallFailed."""

    def __init__(self, topology: Topology) -> None:
        self._topology, self._patience = topology, Patience()
        self._prefix = prefix_in(self._range(topology.root_path + "/v1/cluster/info/"), topology)

    def read(self) -> Catalog:
        return Catalog.parse(self._range(self._prefix + "s"), self._prefix)  # one request, so that both kinds of keys have the same moment

    def replace_schemas(self, schemas: Mapping[str, str]) -> None:
        for key in self.read().schemas.keys() - schemas.keys():
            self._call(Etcd.delete, self._prefix + key)
        for key, record in schemas.items():
            self._put(self._prefix + key, bytes.fromhex(record))

    def reserve_ids(self, highest: int) -> None:
        key = "%s/%s/TableID" % (self._topology.root_path, self._topology.cluster)
        self._call(Etcd.change, key, lambda value: str(max(int(value or 0), highest) + SKIPPED_IDS))

    def delete(self, table: Table) -> None:
        key, name_key = self._keys(table)
        if self._has_name(table):
            self._call(Etcd.delete, name_key)
        self._call(Etcd.delete, key)

    def add(self, table: Table) -> bool:
        """Return False if another table has its name."""
        key, name_key = self._keys(table)
        return self._call(Etcd.replace_many, name_key, 0, {key: bytes.fromhex(table.record), name_key: b"%020d" % table.id}) or self._has_name(table)

    def set_tables(self, shard: int, tables: Iterable[Table]) -> None:
        """The shard must be closed and unmapped."""
        folder = "%sshard_view/%020d/" % (self._prefix, shard)
        version = self._call(Etcd.get, folder + "latest_version").value
        ids = metadata.pack(table.id for table in tables if not table.is_partitioned)
        self._put(folder + version, metadata.encode_field(1, shard) + metadata.encode_field(2, int(version)) + metadata.encode_field(3, ids))

    def _has_name(self, table: Table) -> bool:
        stored = self._call(Etcd.get, self._keys(table)[1])
        return stored is not None and int(stored.value) == table.id

    def _keys(self, table: Table) -> Tuple[str, str]:
        folder = "%sschema/%020d/" % (self._prefix, table.schema_id)
        return "%stable/%020d" % (folder, table.id), "%stable_name_to_id/%s" % (folder, table.name)

    def _put(self, key: str, value: bytes) -> None:
        self._call(Etcd.put, key, value.decode(errors="surrogateescape"))

    def _range(self, prefix: str) -> Dict[str, bytes]:
        return {key: stored.raw for key, stored in self._call(Etcd.range, prefix).items()}

    def _call(self, method: Callable[..., Any], *arguments: Any) -> Any:
        return through_any(self._topology, TIMEOUT, lambda etcd: method(etcd, *arguments), self._patience)
