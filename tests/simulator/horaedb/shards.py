"""The shards of this node and their tables."""

from __future__ import annotations

import random
import threading
import time
from dataclasses import dataclass, field
from types import MappingProxyType
from typing import Any, Dict, List, Mapping, Optional, Protocol, Set, Tuple

from common import log
from common.etcd import EtcdError
from common.http import Unreachable

from horaedb.locks import NOT_OPEN, CloseFailed, LockHeld
from horaedb.store import Store, StoreError
from horaedb.table import FLUSH_ERRORS, NotHere, Schema, Table
from horaedb.wal import Wal

OPENING, READY = "Opening", "Ready"
# Seconds for the replay of a small shard.
OPEN_TIME = 0.15
# Seconds between the flush and the removal of a shard that HoraeMeta takes away. Like the real daemon, it still accepts rows then.
CLOSE_TIME = 0.8
# The probability of a panic if an expired lock can't be revoked. Measured on three real nodes: zero or one panic per node.
REVOKE_PANIC_PROBABILITY = 0.1
MISSING = "TableOperator failed to open a missing table, table_id:%d, schema_id:SchemaId(0), shard_id:%d"
SHARD_INFO = "ShardInfo { id: %d, role: Leader, version: %d, status: Init }"
TABLE_INFO = 'TableInfo { id: %d, name: "%s", schema_id: 0, schema_name: "public", partition_info: None }'
INSERTED = "Insert shard to shard_set, id:%d, shard:Shard { data: RwLock { data: ShardData { shard_info: %s, tables: [%s] }, poisoned: false, .. } }"
CHANGED = "ShardOperator %s table sequentially begin, shard_id:%d, table:%s, shard_info:%s, table_info:%s"


class ShardError(Exception):
    """The order can't be executed."""


class Recovering(Exception):
    """The table's shard is on this node but not open yet."""


class Locks(Protocol):
    def acquire(self, shard: int) -> None: ...

    def release(self, shard: int) -> None: ...


class NoLocks:
    """Without HoraeMeta, no other node can have a shard."""

    def acquire(self, shard: int) -> None:
        """Always grant the lock."""

    def release(self, shard: int) -> None:
        """Do nothing, because there is no lock."""


@dataclass
class Shard:
    id: int
    version: int
    listed: List[Tuple[int, str]]
    status: str = "Init"
    tables: Dict[str, Table] = field(default_factory=dict)
    opening: threading.Lock = field(default_factory=threading.Lock)


class ShardSet:
    def __init__(self, wal: Wal, store: Store, table_options: Mapping[str, str] = MappingProxyType({})) -> None:
        """`table_options`: defaults from the node's configuration for options missing in CREATE."""
        self._wal = wal
        self._store = store
        self._table_options = table_options
        self._locks: Locks = NoLocks()
        self._shards: Dict[int, Shard] = {}
        self._lock = threading.Lock()
        # Shards that this process has handed over. It keeps their remote logs open in the old state, so nothing is replayed when a shard returns.
        self._given_away: Set[int] = set()

    def use_locks(self, locks: Locks) -> None:
        self._locks = locks

    def open(self, number: int, version: int, tables: List[Tuple[int, str]]) -> None:
        """Open a shard. Raises ShardError. If opening failed before, the list of tables from that attempt is used again."""
        try:
            self._locks.acquire(number)
        except (LockHeld, Unreachable, EtcdError) as error:
            raise ShardError("fail to acquire shard lock, err:%s" % error) from error
        with self._lock:
            if number not in self._shards:
                infos = ", ".join(TABLE_INFO % table for table in tables)
                log.info(INSERTED % (number, SHARD_INFO % (number, version), infos), "src/cluster/src/cluster_impl.rs:305")
            shard = self._shards.setdefault(number, Shard(number, version, tables))
        with shard.opening:
            if shard.status != READY:
                self._open_tables(shard)

    def _open_tables(self, shard: Shard) -> None:
        shard.status = OPENING
        time.sleep(OPEN_TIME)
        for number, name in shard.listed:
            try:
                shard.tables[name] = Table.open(shard.id, number, self._wal, self._store, replay=shard.id not in self._given_away)
            except (NotHere, StoreError, Unreachable, EtcdError, OSError, ValueError) as error:
                if isinstance(error, NotHere):
                    log.error(MISSING % (number, shard.id), "src/catalog/src/table_operator.rs:96")
                raise ShardError("failed to open table %s of shard %d: %s" % (name, shard.id, error)) from error
        shard.status = READY
        log.info("Open shard finish, shard id:%d, cost:1ms, success_count:%d, missing_table_count:0" % (shard.id, len(shard.tables)))

    def close(self, number: int) -> None:
        """Flush and close a shard, and release its lock. Raises ShardError."""
        shard = self._find(number)
        if shard is None:
            raise ShardError("close non-existent shard, shard_id:%d" % number)
        for table in list(shard.tables.values()):
            try:
                table.flush()
            except FLUSH_ERRORS as error:
                log.warn("Ignore the failure to flush data before close, table:%s, err:%s" % (table.name, error))
        time.sleep(CLOSE_TIME)
        if self._wal.is_remote:
            self._given_away.add(number)
        self._remove(number)
        try:
            self._locks.release(number)
        except (Unreachable, EtcdError) as error:
            raise ShardError("fail to release shard lock, err:%s" % error) from error

    def lock_expired(self, number: int) -> None:
        """Close a shard whose lock has expired, and revoke the lock. Raises CloseFailed, but like the real daemon only sometimes:
        revoking the lock ends the task in which this runs, so a failure that comes later isn't reported.
        """
        shard = self._find(number)
        if shard is None:
            raise CloseFailed(NOT_OPEN % number)
        try:
            for table in list(shard.tables.values()):
                table.flush()
        except FLUSH_ERRORS as error:
            raise CloseFailed("Server error, code:Internal, message:fail to close shard, cause:%s" % error) from error
        self._remove(number)
        try:
            self._locks.release(number)
        except (Unreachable, EtcdError) as error:
            if random.random() > REVOKE_PANIC_PROBABILITY:
                return
            reason = "Failed to revoke the lease, shard_id:%d, err:%s" % (number, error)
            raise CloseFailed("Server error, code:Internal, message:fail to release shard lock, cause:%s" % reason) from error
        log.info("Close shard success, shard_id:%d" % number, "src/server/src/grpc/meta_event_service/mod.rs:311")

    def _remove(self, number: int) -> None:
        with self._lock:
            self._shards.pop(number, None)

    def _find(self, number: int) -> Optional[Shard]:
        with self._lock:
            return self._shards.get(number)

    def create_table(self, number: int, version: int, table: int, name: str, schema: Dict[str, Any]) -> None:
        """Create a table. Raises ShardError."""
        shard = self._ready(number)
        self._expect(shard, version)
        self._log_change("create", shard, table, name)
        try:
            options = {**self._table_options, **schema.get("options", {})}
            full_schema = Schema.from_json(dict(schema, options=options))
            shard.tables[name] = Table.create(number, table, name, full_schema, self._wal, self._store)
        except (OSError, Unreachable, EtcdError) as error:
            raise ShardError("failed to create table %s: %s" % (name, error)) from error
        shard.listed.append((table, name))
        shard.version = version

    def drop_table(self, number: int, version: int, name: str) -> None:
        """Drop a table. Raises ShardError."""
        shard = self._ready(number)
        self._expect(shard, version)
        self._log_change("drop", shard, next((table_id for table_id, listed in shard.listed if listed == name), 0), name)
        table = shard.tables.pop(name, None)
        if table:
            table.drop()
        shard.listed = [(number, listed) for number, listed in shard.listed if listed != name]
        shard.version = version

    @staticmethod
    def _log_change(verb: str, shard: Shard, table: int, name: str) -> None:
        text = CHANGED % (verb, shard.id, name, SHARD_INFO % (shard.id, shard.version), TABLE_INFO % (table, name))
        log.info(text, "src/cluster/src/shard_operator.rs:230")

    @staticmethod
    def _expect(shard: Shard, version: int) -> None:
        """Check the shard's version. `version` is the version after the change, or 0 without HoraeMeta.
        After a metadata restore or an interrupted CREATE, HoraeMeta and the node have different versions until the node restarts.
        """
        if version not in (0, shard.version + 1):
            shard_info = "ShardInfo { id: %d, role: Leader, version: %d, status: Ready }" % (shard.id, shard.version)
            raise ShardError("Shard version mismatch, shard_info:%s, expect version:%d." % (shard_info, version - 1))

    def _ready(self, number: int) -> Shard:
        shard = self._find(number)
        if shard is None or shard.status != READY:
            raise ShardError("shard not found or not ready, shard_id:%d" % number)
        return shard

    def _all(self) -> List[Shard]:
        with self._lock:
            return list(self._shards.values())

    def table(self, name: str) -> Optional[Table]:
        """Return the table, or None. Raises Recovering."""
        for shard in self._all():
            if any(listed == name for _, listed in shard.listed):
                if shard.status != READY:
                    raise Recovering(name)
                return shard.tables.get(name)
        return None

    def tables(self) -> List[Table]:
        ready_tables = [table for shard in self._all() if shard.status == READY for table in shard.tables.values()]
        return sorted(ready_tables, key=lambda table: table.name)

    def statuses(self) -> Dict[str, str]:
        return {str(shard.id): shard.status for shard in self._all()}

    def listing(self) -> List[Dict[str, Any]]:
        return [{"id": s.id, "role": "Leader", "version": s.version, "status": s.status} for s in self._all()]
