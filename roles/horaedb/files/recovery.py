# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Make HoraeDB's files consistent after an unclean end. HoraeDB must not run.

Each step only acts on damage that it finds, so the recovery can be repeated after an interruption. It removes no record of a table.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Iterator, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import excerpt, layout, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import SEGMENT, Folders, kept_path, numbered
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.manifest import Table
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import NO_TABLE, Record
from log_sync import sync_segment

# The lead of a snapshot in a remote object store over the local logs is unknown. HoraeDB syncs a log after ten writes, which have far fewer records.
REMOTE_LEAD = 1_000_000


def recover(folders: Folders) -> Iterator[str]:
    """Yield a description of each change. Raises UnknownFormat before the first change."""
    segments = layout.segments_below(folders.wal, folders.manifest)
    if not segments:
        return
    unfinished = [path for path in segments if not segment.has_header(path)]
    tables = manifest.read_tables(folders)
    for path in segments:  # after a kill, the page cache still has the last records
        sync_segment(path)
    yield from restore_segments(folders.wal)
    changes = [*restore_segments(folders.manifest), *restore_snapshots(folders.store)]
    yield from changes
    yield from write_headers(unfinished)
    tables = manifest.read_tables(folders) if changes else tables
    yield from restore_rows(folders.store, tables)
    yield from advance_logs(folders, tables)


def restore_segments(root: str) -> Iterator[str]:
    """Put deleted segments back. HoraeDB never deletes its newest segment, so a later one belongs to files that an operator has replaced."""
    for log in numbered(root).values():
        segments = numbered(log, SEGMENT)
        for number, link in numbered(kept_path(root, log), SEGMENT).items():
            if number not in segments and number < max(segments, default=0) and segment.has_header(link) and not _is_marker(link):
                yield _put_back(link, "%s/seg_%d" % (log, number))


def restore_snapshots(store: str) -> Iterator[str]:
    """Replace torn snapshots by their last copy. Without a copy, the log still has all records of the table."""
    for path in layout.snapshots_below(store):
        content, copy = Path(path).read_bytes(), kept_path(store, path)
        if manifest.decode_snapshot(content) is None:
            _write(copy + ".torn", content)
            if os.path.exists(copy):
                _write(path, Path(copy).read_bytes())
            else:
                os.unlink(path)
            yield "discarded the last, incomplete version of %s" % path


def write_headers(paths: Sequence[str]) -> Iterator[str]:
    """Complete new segments. HoraeDB doesn't start if one lacks its header."""
    for path in paths:
        with open(path, "r+b") as stream:
            stream.write(segment.HEADER)
        sync_path(path)
        yield "wrote the header of %s" % path


def restore_rows(store: str, tables: Sequence[Table]) -> Iterator[str]:
    """Put back the SST files that the manifest still lists."""
    for table in tables if store else ():
        for path in table.missing_files(store):
            if os.path.exists(kept_path(store, path)):
                yield _put_back(kept_path(store, path), path)


def advance_logs(folders: Folders, tables: Sequence[Table]) -> Iterator[str]:
    """Prevent the reuse of sequence numbers that a replay skips."""
    for shard in sorted({table.shard for table in tables if table.shard is not None}):
        candidates = [table for table in tables if table.shard in (shard, None)]
        lead = 0 if folders.store else REMOTE_LEAD
        yield from _advance("%s/%d" % (folders.wal, shard), max(table.flushed for table in candidates), lead)
        yield from _advance("%s/%d" % (folders.manifest, shard), max(table.snapshot_end for table in candidates), lead)


def _advance(log: str, skipped: int, lead: int) -> Iterator[str]:
    """Append a marker, which is a full segment with one record. It also closes a torn segment, in which new records could revive the old rest."""
    segments = numbered(log, SEGMENT)
    last, is_torn = _read_end(list(segments.values()))
    if os.path.isfile(log) or (last >= skipped and not is_torn and not lead):
        return
    sequence = max(last, skipped) + lead + 1
    _write("%s/seg_%d" % (log, max(segments, default=0) + 1), segment.HEADER + Record(NO_TABLE, sequence, b"\0").encode())
    for path in filter(_is_marker, segments.values()):  # HoraeDB never deletes them
        os.unlink(path)
    yield "advanced the sequence number of %s from %d to %d" % (log, last, sequence)


def _read_end(segments: Sequence[str]) -> Tuple[int, bool]:
    """Return the log's last sequence number, and whether the remains of other records follow it."""
    is_torn = False
    for path in reversed(segments):
        reading = excerpt.Reading(path)
        last = max([reading.last.sequence if reading.last else 0, *(record.sequence for record in reading)])
        is_torn |= segment.has_bytes_after(path, reading.end)
        if last:
            return last, is_torn
    return 0, is_torn


def _is_marker(path: str) -> bool:
    first = next(segment.records(path), None)
    return first is not None and first.table == NO_TABLE and os.path.getsize(path) == len(segment.HEADER) + first.size


def _put_back(link: str, path: str) -> str:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    os.link(link, path)
    sync_path(os.path.dirname(path))
    return "put back %s" % path


def _write(path: str, content: bytes) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with replacing(path) as stream:
        stream.write(content)
