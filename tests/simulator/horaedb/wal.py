"""The write-ahead log, which stores acknowledged rows until they are flushed, and the tables' manifests."""

from __future__ import annotations

import os
import pathlib
import threading
import time
from typing import List, Optional, Protocol, Tuple

from common.etcd import Etcd, put


class Wal(Protocol):
    is_remote: bool

    def create(self, shard: int, table: int, manifest: str) -> None: ...

    def manifest(self, shard: int, table: int) -> Optional[str]: ...

    def append(self, shard: int, table: int, record: str) -> None: ...

    def records(self, shard: int, table: int) -> List[str]: ...

    def truncate(self, shard: int, table: int) -> None: ...

    def drop(self, shard: int, table: int) -> None: ...


def sync_write(path: str, data: bytes, append: bool = False) -> None:
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | (os.O_APPEND if append else os.O_TRUNC), 0o640)
    try:
        os.write(descriptor, data)
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def replace_file(path: str, data: bytes) -> None:
    """Replace the file in one step, in case of a kill."""
    sync_write(path + ".new", data)
    os.replace(path + ".new", path)


def make_writable_directory(path: str) -> str:
    """Create the directory and return its path. Raises PermissionError if it exists from an earlier run as another user."""
    os.makedirs(path, exist_ok=True)
    if not os.access(path, os.W_OK):
        raise PermissionError(13, "Permission denied", path)
    return path


def _read_log(path: str) -> List[Tuple[int, str]]:
    try:
        with open(path, encoding="utf-8") as stream:
            # Text after the last newline was never acknowledged.
            lines = [line.partition(" ") for line in stream.read().split("\n")[:-1]]
    except FileNotFoundError:
        return []
    return [(int(number), record) for number, _space, record in lines]


def _last_number(folder: pathlib.Path) -> int:
    return max((number for path in folder.glob("*.log") for number, _record in _read_log(str(path))), default=0)


class LocalWal:
    """Files below `analytic.wal.data_dir`. Like the real daemon, this doesn't lock the directory.

    Records have sequence numbers by shard, and a replay skips the numbers that the manifest lists as flushed. A process reads a log's last number
    only once: at its start, or at its first use of a new log.
    """

    is_remote = False

    def __init__(self, data_dir: str) -> None:
        self._wal = make_writable_directory(os.path.join(data_dir, "wal"))
        self._manifests = make_writable_directory(os.path.join(data_dir, "manifest"))
        self._lock = threading.Lock()
        folders = [path for path in pathlib.Path(self._wal).iterdir() if path.name.isdigit() and path.is_dir()]
        self._sequences = {int(folder.name): _last_number(folder) for folder in folders}

    def _next_number(self, shard: int) -> int:
        with self._lock:
            if shard not in self._sequences:
                self._sequences[shard] = _last_number(pathlib.Path(make_writable_directory(os.path.join(self._wal, "%d" % shard))))
            self._sequences[shard] += 1
            return self._sequences[shard]

    def _flushed(self, shard: int, table: int) -> str:
        return os.path.join(self._manifests, "%d" % shard, "%d.flushed" % table)

    def _log(self, shard: int, table: int) -> str:
        return os.path.join(self._wal, "%d" % shard, "%d.log" % table)

    def _manifest(self, shard: int, table: int) -> str:
        return os.path.join(self._manifests, "%d" % shard, "%d.json" % table)

    def create(self, shard: int, table: int, manifest: str) -> None:
        for path in (self._log(shard, table), self._manifest(shard, table)):
            os.makedirs(os.path.dirname(path), exist_ok=True)
        # Existing rows of an earlier table with the same ID are kept, as in the real daemon:
        # this is how an empty HoraeMeta corrupts old data.
        replace_file(self._manifest(shard, table), manifest.encode())

    def manifest(self, shard: int, table: int) -> Optional[str]:
        try:
            with open(self._manifest(shard, table), encoding="utf-8") as stream:
                return stream.read()
        except FileNotFoundError:
            return None

    def tables(self, shard: int) -> List[int]:
        """Return the IDs of the shard's tables on this disk."""
        return sorted(int(path.stem) for path in pathlib.Path(self._manifests, str(shard)).glob("*.json"))

    def append(self, shard: int, table: int, record: str) -> None:
        sync_write(self._log(shard, table), b"%d %s\n" % (self._next_number(shard), record.encode()), append=True)

    def records(self, shard: int, table: int) -> List[str]:
        flushed = max((number for number, _record in _read_log(self._flushed(shard, table))), default=0)
        return [record for number, record in _read_log(self._log(shard, table)) if number > flushed]

    def truncate(self, shard: int, table: int) -> None:
        line = b"%d []\n" % self._next_number(shard)
        for path in (self._log(shard, table), self._flushed(shard, table)):
            replace_file(path, line)

    def drop(self, shard: int, table: int) -> None:
        for path in (self._manifest(shard, table), self._flushed(shard, table), self._log(shard, table)):
            if os.path.exists(path):
                os.remove(path)


class SharedWal:
    """Simulates Kafka and OceanBase, which all nodes can read. It uses the cluster's etcd, because there is no simulated broker.
    Like Kafka's topics, the names don't contain the cluster.
    """

    PREFIX = "/simulator/wal"
    is_remote = True

    def __init__(self, etcd: Etcd) -> None:
        self._etcd = etcd
        self._lock = threading.Lock()
        self._last = 0

    def _log(self, shard: int, table: int) -> str:
        return "%s/data_%d/%d/" % (self.PREFIX, shard, table)

    def _manifest(self, shard: int, table: int) -> str:
        return "%s/manifest_%d/%d" % (self.PREFIX, shard, table)

    def create(self, shard: int, table: int, manifest: str) -> None:
        self._etcd.txn([put(self._manifest(shard, table), manifest)])

    def manifest(self, shard: int, table: int) -> Optional[str]:
        entry = self._etcd.get(self._manifest(shard, table))
        return entry.value if entry else None

    def append(self, shard: int, table: int, record: str) -> None:
        with self._lock:
            self._last = max(self._last + 1, time.time_ns())
            number = self._last
        self._etcd.txn([put("%s%020d" % (self._log(shard, table), number), record)])

    def records(self, shard: int, table: int) -> List[str]:
        return [kv.value for kv in self._etcd.range(self._log(shard, table), prefix=True)]

    def truncate(self, shard: int, table: int) -> None:
        self._etcd.delete(self._log(shard, table), prefix=True)

    def drop(self, shard: int, table: int) -> None:
        self.truncate(shard, table)
        self._etcd.delete(self._manifest(shard, table))
