# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the tables of a data node and their SST files from the manifest: each table's snapshot, then its later records in the log.

The field numbers come from protos/engine/manifest.proto in apache/horaedb-proto.
"""

from __future__ import annotations

import contextlib
from dataclasses import dataclass, field, replace
from typing import Any, Dict, List, Mapping, Optional, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.api.metadata import encode_field, fields
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import excerpt, layout, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import NO_TABLE

# The kinds of MetaUpdate.
ADD_TABLE, EDIT_FILES, ALTER_SCHEMA, ALTER_OPTIONS, DROP_TABLE = 1, 2, 3, 4, 5
# Raised by a field of another type than expected.
_MALFORMED = (AttributeError, TypeError, ValueError)


@dataclass
class Table:
    """name: empty if the table was dropped. shard: None if its records have left the log. files: the numbers of its SST files.

    A replay skips the WAL up to the sequence number `flushed`, and the manifest up to `snapshot_end`. last_change: the sequence number of its last record.
    """

    id: int = 0
    name: str = ""
    schema: int = 0
    shard: Optional[int] = None
    flushed: int = 0
    snapshot_end: int = 0
    files: Set[int] = field(default_factory=set)
    last_change: int = 0
    is_dropped: bool = False

    @property
    def file_names(self) -> Set[str]:
        return {"%d%s" % (number, suffix) for number in self.files for suffix in (".sst", ".sst.metadata")}

    def missing_files(self, store: str) -> List[str]:
        folder = "%s/%d/%d" % (store, self.schema, self.id)
        return ["%s/%s" % (folder, name) for name in sorted(self.file_names.difference(layout.names_in(folder)))]

    def encode_drop(self) -> bytes:
        return b"\0" + encode_field(DROP_TABLE, encode_field(1, self.schema) + encode_field(2, self.id) + encode_field(3, self.name.encode() or b"unknown"))

    def apply(self, kind: int, message: Any) -> None:
        if kind == ADD_TABLE:
            values = _values(message)
            self.schema, self.id, self.name = int(values.get(1, 0)), int(values.get(2, 0)), values.get(3, b"").decode()
            self.is_dropped = not self.name
        elif kind == EDIT_FILES:
            for number, content in fields(message):
                if number == 3:
                    self.flushed = max(self.flushed, int(content))
                elif number == 4:
                    self.files.add(int(_values(content).get(2, 0)))
                elif number == 5:
                    self.files.discard(_values(content).get(2, 0))
        elif kind == DROP_TABLE:
            self.name, self.files, self.flushed, self.is_dropped = "", set(), 0, True
        elif kind not in (ALTER_SCHEMA, ALTER_OPTIONS):
            raise ValueError("unknown kind of change: %d" % kind)


def read_tables(folders: Folders) -> List[Table]:
    """Return all tables, including dropped ones. With a remote object store, the snapshots are missing. Raises UnknownFormat."""
    tables: Dict[int, Table] = {}
    for path in layout.snapshots_below(folders.store):
        with contextlib.suppress(FileNotFoundError), open(path, "rb") as stream:
            table_id = int(path.split("/")[-2])
            tables[table_id] = decode_snapshot(stream.read()) or Table(table_id)
    return replay(folders.manifest, tables)


def replay(root: str, snapshots: Mapping[int, Table]) -> List[Table]:
    """Apply the logs in `root` to the snapshots, which are changed. Raises UnknownFormat."""
    tables = {number: replace(table, id=number) for number, table in snapshots.items()}
    for shard, log in layout.numbered(root).items():
        for path in layout.numbered(log, layout.SEGMENT).values():
            try:
                _apply_segment(tables, shard, path)
            except _MALFORMED:
                raise segment.UnknownFormat(path) from None
    return list(tables.values())


def decode_snapshot(content: bytes) -> Optional[Table]:
    """Return None for an incomplete snapshot. A dropped table's snapshot only has its sequence number."""
    try:
        values = _values(content)
        table = Table(snapshot_end=int(values.get(1, 0)))
        table.apply(ADD_TABLE, values.get(2, b""))
        table.apply(EDIT_FILES, values.get(3, b""))
    except _MALFORMED:
        return None
    return table if values and (2 in values) == (3 in values) else None


def _apply_segment(tables: Dict[int, Table], shard: int, path: str) -> None:
    for record in excerpt.Reading(path):
        if record.table == NO_TABLE:
            continue
        table = tables.get(record.table) or tables.setdefault(record.table, Table(record.table))
        table.shard, table.last_change = shard, record.sequence
        if record.sequence > table.snapshot_end:
            if record.value[:1] != b"\0":
                raise ValueError("unknown version")
            [(kind, message)] = fields(record.value[1:])
            table.apply(kind, message)


def _values(message: Any) -> Dict[int, Any]:
    return dict(fields(message))
