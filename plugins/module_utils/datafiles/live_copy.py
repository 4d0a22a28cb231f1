# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Copy a shard while HoraeDB writes to it. HoraeDB is never paused.

HoraeDB only deletes a file after a later part of this list has replaced it, so a copy in this order has every row that was written before it began:
the WAL, the manifest's log, the manifest's snapshots, the SST files. If a compaction deletes an SST file first, the manifest is copied again.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Collection, Iterable, Mapping, Optional, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import excerpt, layout, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import SEGMENT, SNAPSHOTS, Folders, names_in, numbered
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import NO_TABLE, Record
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

ROUNDS = 20
# The copy's logs continue this far after every sequence number that a replay skips. Snapshots in a remote store can't be read.
LEAD = 1_000_000


class CopyFailed(Failure):
    """No consistent copy could be made."""

    kind = "copy.failed"


@dataclass(frozen=True)
class Copied:
    """Table ids. absent: tables that the copy can't open, mostly because they were just dropped. damaged: tables whose files HoraeDB lacks too."""

    absent: Set[int]
    damaged: Set[int]


def copy_shard(source: Folders, target: Folders, shard: int, schemas: Mapping[int, int]) -> Copied:
    """Copy the logs, and link the SST files. The target may have an earlier copy. schemas: table id -> schema id."""
    folders = {table: "%d/%d" % (schema, table) for table, schema in schemas.items()} if source.store else {}
    wal, log = ("%s/%d" % (root, shard) for root in (target.wal, target.manifest))
    wal_end = _copy_log("%s/%d" % (source.wal, shard), wal)
    missing: Set[str] = set()
    for _round in range(ROUNDS):
        log_end = _copy_log("%s/%d" % (source.manifest, shard), log)
        snapshots = {table: _copy_snapshot(source.store, target.store, folder) for table, folder in folders.items()}
        replayed = manifest.replay(target.manifest, {number: snapshot for number, snapshot in snapshots.items() if snapshot})
        tables = {table.id: table for table in replayed if table.id in schemas}
        for number, folder in folders.items():
            _link_rows(source.store, target.store, folder, tables.get(number))
        lacking = {path: table.id for table in tables.values() if source.store for path in table.missing_files(target.store)}
        if missing.issuperset(lacking):
            break
        missing = set(lacking)
    else:
        raise CopyFailed("the files of shard %d change faster than they can be copied" % shard)
    has_segments = bool(numbered(log, SEGMENT))
    if schemas and (not names_in(log) or (has_segments and source.store and not tables)):
        raise CopyFailed("%s/%d has none of the shard's tables. Check that the disk is mounted" % (source.manifest, shard))
    if not has_segments:
        return Copied(set(), set())
    _close_log(wal, max([wal_end, *(table.flushed for table in tables.values())]))
    _close_log(log, max([log_end, *(table.snapshot_end for table in tables.values())]))
    return Copied(set(schemas) - {table.id for table in tables.values() if table.name}, set(lacking.values()))


def drop_other_tables(copy: Folders, shard: int, tables: Collection[int]) -> None:
    """Record the drop of the tables that aren't restored. Without their files they would look damaged, and their rows would stay in the WAL."""
    log, known = "%s/%d" % (copy.manifest, shard), manifest.read_tables(copy)
    others = [table for table in known if table.id not in tables and not table.is_dropped]
    if others:
        sequences = [record.sequence for path in numbered(log, SEGMENT).values() for record in segment.records(path)]
        last = max(sequences + [table.snapshot_end for table in known])
        _append(log, [Record(table.id, sequence, table.encode_drop()) for sequence, table in enumerate(others, last + 1)])


def drop_flushed_rows(copy: Folders, shard: int, schemas: Mapping[int, int]) -> None:
    """Shorten the WAL of a closed shard's copy, which its new node would decode completely. The original must exist until the copy is synced."""
    paths = {table: Path(copy.store, SNAPSHOTS, str(schema), str(table), "current") for table, schema in schemas.items() if copy.store}
    snapshots = {table: manifest.decode_snapshot(path.read_bytes()) for table, path in paths.items() if path.exists()}
    flushed = {number: table.flushed for number, table in snapshots.items() if table and not table.missing_files(copy.store)}
    for path in numbered("%s/%d" % (copy.wal, shard), SEGMENT).values() if flushed else ():
        records = list(segment.records(path))
        # The last record keeps the sequence number.
        needed = [record for record in records[:-1] if record.sequence > flushed.get(record.table, 0)] + records[-1:]
        Path(path).write_bytes(segment.HEADER + b"".join(map(Record.encode, needed)))


def _copy_log(source: str, target: str) -> int:
    """Return the last sequence number."""
    shutil.rmtree(target, ignore_errors=True)
    os.makedirs(target)
    last = 0
    for name in names_in(source):
        with contextlib.suppress(FileNotFoundError):
            if SEGMENT.fullmatch(name):
                last = max(last, _copy_segment(os.path.join(source, name), os.path.join(target, name)))
            else:
                shutil.copyfile(os.path.join(source, name), os.path.join(target, name))
    return last


def _copy_segment(path: str, copy: str) -> int:
    while True:
        inode, reading = os.stat(path).st_ino, excerpt.Reading(path)
        with open(copy, "wb") as stream:
            stream.write(segment.HEADER)
            stream.writelines(record.encode() for record in reading)
        if os.stat(path).st_ino == inode:  # a start of HoraeDB replaces segments
            return reading.last.sequence if reading.last else 0


def _close_log(log: str, skipped: int) -> None:
    """The copy of the manifest is newer than that of the WAL, so new rows would get numbers that count as flushed."""
    _append(log, [Record(NO_TABLE, skipped + LEAD, b"\0")])


def _append(log: str, records: Iterable[Record]) -> None:
    Path(log, "seg_%d" % (max(numbered(log, SEGMENT), default=0) + 1)).write_bytes(segment.HEADER + b"".join(map(Record.encode, records)))


def _copy_snapshot(source: str, target: str, folder: str) -> Optional[manifest.Table]:
    path, copy = (Path(store, SNAPSHOTS, folder, "current") for store in (source, target))
    if not path.exists():
        copy.unlink(missing_ok=True)
        return None
    for _round in range(ROUNDS):
        content = path.read_bytes()
        table = manifest.decode_snapshot(content)
        if table:
            if not copy.exists() or copy.read_bytes() != content:
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_bytes(content)
            return table
        time.sleep(0.1)  # HoraeDB overwrites it in place
    raise CopyFailed("%s is incomplete. Restart HoraeDB, so that the data keeper repairs it" % path)


def _link_rows(source: str, target: str, folder: str, table: Optional[manifest.Table]) -> None:
    """Unchanged links stay, because a new link changes the file's metadata, which restic would save again."""
    originals, copies = layout.inodes(os.path.join(source, folder)), layout.inodes(os.path.join(target, folder))
    wanted = table.file_names if table else set(originals)
    os.makedirs(os.path.join(target, folder), exist_ok=True)
    for name, inode in list(copies.items()):
        if name not in wanted or originals.get(name, inode) != inode:
            os.unlink(os.path.join(target, folder, name))
            del copies[name]
    for name in wanted.difference(copies):
        # The data keeper has a deleted file for another second.
        for root in (source, os.path.join(source, layout.KEPT)):
            with contextlib.suppress(FileNotFoundError):
                _link(os.path.join(root, folder, name), os.path.join(target, folder, name))
                break


def _link(path: str, copy: str) -> None:
    try:
        os.link(path, copy)
    except OSError:  # another mount, or a file system without hard links
        shutil.copy2(path, copy)
