"""An open table: rows are in memory, and in the WAL before they are acknowledged. A flush writes them to the object store."""

from __future__ import annotations

import hashlib
import json
import threading
import time
from dataclasses import dataclass
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple

from common import log
from common.etcd import EtcdError
from common.http import Unreachable

from horaedb.store import Store, StoreError
from horaedb.units import to_milliseconds
from horaedb.wal import Wal

TSID = "tsid"
DEFAULT_TTL = "7d"
DAY = 86400000
MAX_RETRY_FLUSH_LIMIT = 0
SPACE = 0


class TableError(Exception):
    """The statement doesn't fit the table."""


class NotHere(Exception):
    """The table's manifest isn't on this node's disk."""


class FlushFailed(Exception):
    """An earlier flush has failed. Flushes aren't repeated while the table is open."""


# A flush writes to the object store and to the WAL, which is local or in etcd.
FLUSH_ERRORS = (StoreError, FlushFailed, Unreachable, EtcdError, OSError)


@dataclass(frozen=True)
class Column:
    name: str
    type: str
    tag: bool = False
    nullable: bool = True


@dataclass(frozen=True)
class Schema:
    columns: Tuple[Column, ...]
    timestamp: str
    primary: Tuple[str, ...]
    options: Tuple[Tuple[str, str], ...] = ()

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Schema:
        columns = tuple(Column(c["name"], c["type"], c["tag"], c["nullable"]) for c in data["columns"])
        return cls(columns, data["timestamp"], tuple(data["primary"]), tuple(data.get("options", {}).items()))

    def to_json(self) -> Dict[str, Any]:
        columns = [{"name": c.name, "type": c.type, "tag": c.tag, "nullable": c.nullable} for c in self.columns]
        return {"columns": columns, "timestamp": self.timestamp, "primary": list(self.primary), "options": dict(self.options)}

    @property
    def ttl(self) -> Optional[int]:
        """Return the TTL in milliseconds, rounded down to whole days, or None if rows are kept forever."""
        options = dict(self.options)
        if options.get("enable_ttl", "true") != "true":
            return None
        return to_milliseconds(options.get("ttl", DEFAULT_TTL)) // DAY * DAY

    def ordered(self) -> List[str]:
        """Return the columns in the order of SELECT *: the primary key first."""
        return [*self.primary, *(c.name for c in self.columns if c.name not in self.primary)]

    def row(self, names: Sequence[str], values: Sequence[Any]) -> Dict[str, Any]:
        """Build a row. Raises TableError."""
        values_by_name = dict(zip(names, values))
        for name in values_by_name:
            if all(name != column.name for column in self.columns):
                raise TableError("Column not found, name:%s" % name)
        row: Dict[str, Any] = {}
        for column in self.columns:
            value = values_by_name.get(column.name)
            if value is None and (not column.nullable or column.name == self.timestamp):
                raise TableError("Column not null, name:%s" % column.name)
            row[column.name] = float(value) if column.type in ("double", "float") and value is not None else value
        row[TSID] = _tsid([row[c.name] for c in self.columns if c.tag])
        return row


def _tsid(tags: List[Any]) -> int:
    digest = hashlib.blake2b(json.dumps(tags).encode(), digest_size=8).digest()
    return int.from_bytes(digest, "big") >> 1


def sst_path(table: int, file: int) -> str:
    """Return the object's key. It doesn't contain the node. The file's metadata is a separate object."""
    return "%d/%d/%d.sst" % (SPACE, table, file)


class Table:
    def __init__(self, shard: int, number: int, name: str, schema: Schema, wal: Wal, store: Store) -> None:
        self.shard = shard
        self.number = number
        self.name = name
        self.schema = schema
        self._wal = wal
        self._store = store
        self._rows: Dict[Tuple[Any, ...], Dict[str, Any]] = {}
        # Rows that are only in the WAL.
        self._unflushed: Dict[Tuple[Any, ...], Dict[str, Any]] = {}
        self._files = 0
        self._flush_failure: Optional[str] = None
        self._lock = threading.Lock()

    @classmethod
    def create(cls, shard: int, number: int, name: str, schema: Schema, wal: Wal, store: Store) -> Table:
        table = cls(shard, number, name, schema, wal, store)
        table._save_manifest()
        return table

    @classmethod
    def open(cls, shard: int, number: int, wal: Wal, store: Store, replay: bool = True) -> Table:
        """Open a table. Without `replay`, rows that are only in the WAL are lost. Raises NotHere, StoreError, and the errors of a remote WAL."""
        manifest = wal.manifest(shard, number)
        if manifest is None:
            raise NotHere("no manifest for table id %d of shard %d" % (number, shard))
        data = json.loads(manifest)
        table = cls(shard, number, data["name"], Schema.from_json(data["schema"]), wal, store)
        table._files = data["files"]
        table._read_files()
        if replay:
            table._replay()
        return table

    def _save_manifest(self) -> None:
        manifest = {"name": self.name, "schema": self.schema.to_json(), "files": self._files}
        self._wal.create(self.shard, self.number, json.dumps(manifest))

    def _read_files(self) -> None:
        for file in range(1, self._files + 1):
            content = self._store.get(sst_path(self.number, file))
            if content is None:
                raise StoreError("Object at location %s not found" % sst_path(self.number, file))
            for row in json.loads(content):
                self._rows[self._key_of(row)] = row

    def _replay(self) -> None:
        for record in self._wal.records(self.shard, self.number):
            for row in json.loads(record):
                self._put(row)

    def _key_of(self, row: Mapping[str, Any]) -> Tuple[Any, ...]:
        return tuple(row[name] for name in self.schema.primary)

    def _put(self, row: Dict[str, Any]) -> None:
        """Add a row. A row older than the TTL is dropped, although it is in the WAL and counted as written."""
        ttl = self.schema.ttl
        if ttl is None or row[self.schema.timestamp] >= time.time() * 1000 - ttl:
            self._rows[self._key_of(row)] = self._unflushed[self._key_of(row)] = row

    def insert(self, names: Sequence[str], values: Sequence[Sequence[Any]]) -> int:
        """Insert rows. Raises TableError, and OSError if the disk is full."""
        rows = [self.schema.row(names, row_values) for row_values in values]
        with self._lock:
            self._wal.append(self.shard, self.number, json.dumps(rows))
            for row in rows:
                self._put(row)
        return len(rows)

    def rows(self) -> List[Dict[str, Any]]:
        with self._lock:
            return [self._rows[key] for key in sorted(self._rows, key=repr)]

    def flush(self) -> None:
        """Write new rows to the object store. Raises StoreError the first time and FlushFailed afterwards. The rows stay in the WAL until they are written."""
        with self._lock:
            if self._flush_failure is not None:
                raise FlushFailed(
                    "Background flush failed, cannot write more data, retry_count:%d, err:%s."
                    % (MAX_RETRY_FLUSH_LIMIT, self._flush_failure)
                )
            if not self._unflushed:
                return
            try:
                self._write_sst()
            except StoreError as error:
                self._flush_failure = str(error)
                log.error("Failed to run flush task, err:%s" % error, "src/analytic_engine/src/instance/serial_executor.rs:232")
                raise

    def _write_sst(self) -> None:
        path = sst_path(self.number, self._files + 1)
        self._store.put(path, json.dumps(list(self._unflushed.values())).encode())
        self._store.put(path + ".metadata", json.dumps({"rows": len(self._unflushed)}).encode())
        self._files += 1
        # After a kill at this point, the rows are in both places, but they have the same keys.
        self._save_manifest()
        self._wal.truncate(self.shard, self.number)
        self._unflushed = {}

    def drop(self) -> None:
        self._wal.drop(self.shard, self.number)


def table_name(wal: Wal, shard: int, number: int) -> str:
    return str(json.loads(wal.manifest(shard, number) or "{}").get("name", ""))
