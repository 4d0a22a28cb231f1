# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the tables whose SST files are missing, without reading a row. Their shards open, but queries fail."""

from __future__ import annotations

from typing import Any, Dict, List, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders

REMEDY = "Restore their shards with horaedb.cluster.recover, or save the remaining rows and drop the tables: docs/power.md#damaged-tables."
# Tables in one message.
NAMED = 20


def damaged_tables(folders: Folders) -> List[Dict[str, Any]]:
    """Return `name`, `shard`, the number of `missing` files and an `example` for each damaged table. HoraeDB may run. Raises UnknownFormat."""
    for path in layout.segments_below(folders.wal, folders.manifest):
        next(segment.records(path), None)
    if not folders.store:
        return []
    suspects = {path for table in _live_tables(folders) for path in table.missing_files(folders.store)}
    damaged = []
    # A compaction records a deletion before it deletes the file, so the second reading has that record.
    for table in _live_tables(folders) if suspects else ():
        missing = [path for path in table.missing_files(folders.store) if path in suspects]
        if missing:
            damaged.append({"name": table.name, "shard": table.shard, "missing": len(missing), "example": missing[0]})
    return damaged


def _live_tables(folders: Folders) -> List[manifest.Table]:
    """Omit tables that no log mentions. A dropped table's outdated snapshot stays behind when its shard moves away."""
    return sorted((table for table in manifest.read_tables(folders) if table.name and table.shard is not None), key=lambda table: table.name)


def in_shards(tables: Sequence[Mapping[str, Any]], shards: Sequence[int]) -> List[Mapping[str, Any]]:
    """Omit the remains of shards that another data node serves."""
    return [table for table in tables if table["shard"] in shards]


def describe(host: str, tables: Sequence[Mapping[str, Any]]) -> str:
    names = ", ".join(table["name"] for table in tables[:NAMED]) + (" and %d more" % (len(tables) - NAMED) if len(tables) > NAMED else "")
    return "%s lacks files such as %s, so queries of these tables fail: %s" % (host, tables[0]["example"], names)
