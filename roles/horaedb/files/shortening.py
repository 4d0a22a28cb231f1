# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Remove the records that a replay would skip. HoraeDB decodes all of its WAL at each start, and all of the manifest's log for each table.

write_excerpts      while HoraeDB runs      selects the needed records of each segment (datafiles/excerpt.py), and changes none of HoraeDB's files
replace_segments    before its start        puts each excerpt and the later records in the place of their segment
release_originals   once it is Ready        deletes the replaced segments

The only proof is the manifest on the disk, and never an answer of HoraeDB: a flush also succeeds while the shards are still opening.
A segment has the same effect before and after its replacement, so every step may be interrupted.
"""

from __future__ import annotations

import contextlib
import glob
import os
from pathlib import Path
from typing import Callable, Dict, Iterable, List, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_lock import locked
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import excerpt, kept, layout, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT, SEGMENT, Folders, numbered
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.manifest import Table
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import NO_TABLE, Record

ORIGINAL = ".original"


def write_excerpts(folders: Folders) -> None:
    """Raises UnknownFormat."""
    with locked(folders.manifest, os.O_RDONLY):
        tables = _proven_tables(folders)
        for root, is_needed in ((folders.wal, _has_unflushed_rows), (folders.manifest, _is_current_change)):
            for shard, log in numbered(root).items():
                # Each shard has its own sequence numbers.
                own_tables = {table.id: table for table in tables if table.shard in (shard, None)}
                for path in numbered(log, SEGMENT).values():
                    with contextlib.suppress(FileNotFoundError):
                        _write_excerpt(path, own_tables, is_needed)
        in_use = set(map(excerpt.path_of, layout.segments_below(folders.wal, folders.manifest)))
        _delete(set(_kept_files(folders, excerpt.SUFFIX)) - in_use)


def replace_segments(log: str) -> None:
    """The log must be closed, and its segments must be on the disk."""
    has_later_record = False
    for path in reversed(list(numbered(log, SEGMENT).values())):
        reading = excerpt.Reading(path)
        if reading.has_excerpt:
            records = list(reading)
            # HoraeDB continues after the highest sequence number, and a replay would skip new rows with a lower one.
            if reading.last and not has_later_record and records[-1:] != [reading.last]:
                records.append(Record(NO_TABLE, reading.last.sequence, b"\0"))
            _replace(path, records)
        _delete([excerpt.path_of(path)])
        has_later_record |= any(segment.records(path))


def shards_with_originals(folders: Folders) -> Set[int]:
    return {int(path.split("/")[-2]) for path in _kept_files(folders, ORIGINAL)}


def release_originals(folders: Folders, shard: int) -> None:
    _delete(_kept_files(folders, ORIGINAL, str(shard)))


def _proven_tables(folders: Folders) -> List[Table]:
    """Return the tables' state that survives a power cut. The logs of a table that lacks files may have the only copy of some rows."""
    snapshots = {number: table for number, table in kept.copy_snapshots(folders.store).items() if table}
    tables = manifest.replay(folders.manifest, snapshots)
    for log in numbered(folders.manifest).values():
        for path in (*numbered(log, SEGMENT).values(), log):
            with contextlib.suppress(FileNotFoundError):  # HoraeDB only deletes a segment after it has synced newer snapshots
                sync_path(path)
    return [table for table in tables if not (folders.store and table.missing_files(folders.store))]


def _has_unflushed_rows(record: Record, table: Table) -> bool:
    return record.sequence > table.flushed and not table.is_dropped


def _is_current_change(record: Record, table: Table) -> bool:
    """A table's last record stays, because its snapshot doesn't name its shard."""
    return record.sequence > table.snapshot_end or record.sequence >= table.last_change


def _write_excerpt(path: str, tables: Dict[int, Table], is_needed: Callable[[Record, Table], bool]) -> None:
    reading, needed, is_shorter = excerpt.Reading(path), [], False
    for record in reading:
        table = tables.get(record.table)
        if is_needed(record, table) if table else record.table != NO_TABLE:
            needed.append(record)
        else:
            is_shorter = True
    if is_shorter:
        sync_path(path)
        _write(excerpt.path_of(path), reading.sealed(needed))


def _replace(path: str, records: List[Record]) -> None:
    with contextlib.suppress(FileExistsError):  # from a start that didn't get ready
        os.link(path, excerpt.path_of(path, ORIGINAL))
    _delete([excerpt.path_of(path, "")])  # or a recovery would put the segment back
    if records:
        _write(path, records)
    else:
        os.unlink(path)


def _write(path: str, records: Iterable[Record]) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with replacing(path) as stream:
        stream.write(segment.HEADER)
        stream.writelines(record.encode() for record in records)


def _kept_files(folders: Folders, suffix: str, shard: str = "[0-9]*") -> List[str]:
    return [path for root in (folders.wal, folders.manifest) for path in glob.glob("%s/%s/%s/seg_*%s" % (glob.escape(root), KEPT, shard, suffix))]


def _delete(paths: Iterable[str]) -> None:
    for path in paths:
        Path(path).unlink(missing_ok=True)
