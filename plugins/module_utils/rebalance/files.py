# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The files of one shard on this data node, and the node's notes about moved shards.

HoraeDB 2.1.0 loses acknowledged rows at a later SIGKILL unless these rules are kept (tests/contract/stories/moves.py):

- The logs move with the shard, even after a flush. Otherwise their sequence numbers start again, and a replay skips new rows.
- A process never gets a log that it has had before, because it keeps its old state of that log.
- A log appears under its name only when it is complete, because a process opens every log at its start.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Dict, Iterable, Iterator, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import live_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT, LOGS, Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node

# The folder beside the logs for incomplete copies. HoraeDB only opens folders with a number as their name.
STAGED = "incoming"
# In the data directory. Unlike etcd's records, the notes are still true after a restore of older metadata.
NOTES = "moved-shards.json"
# States in the notes. INCOMING lasts from the installation of the logs to the end of the move.
INCOMING, ARRIVED, LEFT = "incoming", "arrived", "left"

# Shard -> `state`, and for LEFT the `process` that may have its log open. The keys are texts, as in JSON.
Notes = Dict[str, Dict[str, str]]


@dataclass(frozen=True)
class Part:
    """Folders that one call of rsync copies. root: a key of roots(). folders: relative to it. destination: the root's place on the target."""

    root: str
    folders: Sequence[str]
    destination: str

    @property
    def paths(self) -> List[str]:
        return [os.path.join(self.destination, folder) for folder in self.folders]


def roots(node: Node) -> Dict[str, str]:
    """Return the node's local folders with data by name. Remote storage needs no copy."""
    parents = {"store": node.store_dir, **dict.fromkeys(LOGS, node.wal_dir)}
    return {name: os.path.join(parent, name) for name, parent in parents.items() if parent}


def free_bytes(node: Node) -> int:
    return shutil.disk_usage(next(filter(os.path.isdir, roots(node).values()), node.data_dir)).free


def read_notes(node: Node) -> Notes:
    path = os.path.join(node.data_dir, NOTES)
    try:
        with open(path, encoding="utf-8") as stream:
            return dict(json.load(stream))
    except FileNotFoundError:
        return {}
    except ValueError as error:
        raise ValueError("%s on %s isn't valid JSON: %s. Correct the file" % (path, node.host, error)) from None


def walk(folders: Iterable[str]) -> Iterator[Tuple[str, os.stat_result]]:
    """Yield the files in these folders. Compaction may delete them at any moment."""
    for folder in folders:
        for parent, _folders, names in os.walk(folder):
            for path in (os.path.join(parent, name) for name in names):
                with contextlib.suppress(FileNotFoundError):
                    yield path, os.stat(path)


def size_of(folders: Iterable[str]) -> int:
    """Return the bytes on disk. The segments of a log are sparse."""
    return sum(stat.st_blocks * 512 for _path, stat in walk(folders))


class ShardFiles:
    """`rows` has the SST files, which only grow until they are complete. `state` has the logs and the manifest snapshots, which change."""

    def __init__(self, node: Node, shard: int, tables: Iterable[TableEntry]) -> None:
        self._node, self._shard, self._roots = node, str(shard), roots(node)
        self._tables = sorted({(table.id, table.schema_id) for table in tables})
        folders = ["%d/%d" % (schema, table) for table, schema in self._tables]
        store = self._roots.get("store")
        self.rows = [Part("store", folders, store)] if store else []
        snapshots = [Part("store", ["manifest/snapshot/" + folder for folder in folders], store)] if store else []
        self._staged = [Part(log, [self._shard], os.path.join(self._roots[log], STAGED)) for log in LOGS if log in self._roots]
        self.state = [*self._staged, *snapshots]
        self.logs = [os.path.join(self._roots[part.root], self._shard) for part in self._staged]
        self.stored = [path for part in (*self.rows, *snapshots) for path in part.paths]

    @property
    def note(self) -> Dict[str, str]:
        return read_notes(self._node).get(self._shard, {})

    def write_note(self, state: str, **fields: str) -> None:
        notes = {**read_notes(self._node), self._shard: {"state": state, **fields}}
        with replacing(os.path.join(self._node.data_dir, NOTES)) as stream:
            stream.write(json.dumps(notes, indent=1).encode())

    def shorten_copy(self) -> None:
        """HoraeDB writes a snapshot of each table when it closes the shard."""
        if self.logs:
            wal, log = (part.destination for part in self._staged)
            live_copy.drop_flushed_rows(Folders(wal, log, self._roots.get("store", "")), int(self._shard), dict(self._tables))

    def sync(self, since: float = 0.0) -> None:
        """Write the copied files to the disk. since: Unix time before which all changes are already there."""
        for part in (*self.rows, *self.state):
            paths = set()
            for path in (path for path, stat in walk(part.paths) if stat.st_ctime >= since):
                while path.startswith(part.destination):
                    paths.add(path)
                    path = os.path.dirname(path)
            with ThreadPoolExecutor(16) as pool:  # concurrent syncs share one flush of the disk's cache
                list(pool.map(sync_path, paths))

    def install_logs(self) -> None:
        """Give the copied logs their names."""
        self.write_note(INCOMING)
        self.unblock()
        for part, log in zip(self._staged, self.logs):
            # A shard that never had a table may have no log.
            if os.path.isdir(part.paths[0]):
                os.rename(part.paths[0], log)
            _remove(part.destination)
            sync_path(os.path.dirname(log))

    def remove(self) -> None:
        """Delete the shard's files. An empty file takes the place of each log, so that HoraeDB can't open the shard here without its data."""
        # The manifest goes before the SST files, or an interruption would leave tables that look damaged.
        for path in (*(part.destination for part in self._staged), *self.logs):
            _remove(path)
        for log in self.logs:
            os.close(os.open(log, os.O_CREAT | os.O_EXCL, 0o644))
            sync_path(os.path.dirname(log))
        for path in reversed(self.stored):
            _remove(path)
        for part in (*self.rows, *self.state):
            for folder in part.folders:  # the data keeper may be deleting them too
                shutil.rmtree(os.path.join(self._roots[part.root], KEPT, folder), ignore_errors=True)

    def move_aside(self, folders: Iterable[str], name: str) -> None:
        """Move some of the shard's folders into the folder `name` of their data directory."""
        for folder in filter(os.path.isdir, folders):
            directory = self._node.wal_dir if folder in self.logs else self._node.store_dir
            place = os.path.join(directory, name, os.path.relpath(folder, directory))
            os.makedirs(os.path.dirname(place), exist_ok=True)
            shutil.move(folder, place)

    def unblock(self) -> None:
        for log in filter(os.path.isfile, self.logs):
            os.unlink(log)

    def first_link(self) -> Optional[str]:
        """Return a symbolic link between a root and the shard's folders, if there is one."""
        for part in (*self.rows, *self.state):
            for folder in part.folders:
                while folder:
                    if os.path.islink(os.path.join(self._roots[part.root], folder)):
                        return os.path.join(self._roots[part.root], folder)
                    folder = os.path.dirname(folder)
        return None

    def not_copied(self, source_sizes: Mapping[str, int]) -> List[str]:
        """Return the shard's files in the source's list whose copy is missing or shorter. An SST file may have grown since the listing."""
        parts = (*self.rows, *self.state)
        folders = {"%s/%s" % (part.root, folder) for part in parts for folder in part.folders}
        sizes = {part.root + path[len(part.destination) :]: stat.st_size for part in parts for path, stat in walk(part.paths)}
        return sorted(path for path, size in source_sizes.items() if os.path.dirname(path) in folders and sizes.get(path, -1) < size)

    def first_file(self) -> Optional[str]:
        """Return one of the tables' files in the store, if there are any."""
        return next((path for path, _stat in walk(self.stored)), None)


def _remove(path: str) -> None:
    if os.path.islink(path) or os.path.isfile(path):
        os.unlink(path)
    elif os.path.isdir(path):
        shutil.rmtree(path)
