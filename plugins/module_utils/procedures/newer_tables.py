# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""List the tables that a restore of the metadata loses. Both procedures change nothing.

Without members, a data node closes its shards and lists no tables. So the names come from its log, where HoraeDB 2.1.0 writes them at the level info.
"""

from __future__ import annotations

import contextlib
import glob
import gzip
import mmap
import os
import re
import zlib
from typing import Any, Dict, Iterator, Mapping, Sequence, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context

_EVENT = re.compile(rb"(Insert shard to shard_set|ShardOperator (?:create|drop) table sequentially begin), (?:shard_)?id:(\d+)")
_TABLE = re.compile(rb'\bTableInfo \{ id: (\d+), name: "([^"]*)"')
_TIME_LENGTH = len("2026-01-01 00:00:00.000")
_TABLE_KEY = re.compile(rb"/table/(\d{20})")
# Bytes between a table's key and its name in etcd's database: revisions, lengths and the ID.
_NAME_OFFSET = 64

# Shard -> `at`: time of its last event, `is_complete`: the log contains its opening, `tables`: name by ID. The keys are texts, as in JSON.
Shards = Dict[str, Dict[str, Any]]


def read_logged_tables(context: Context) -> Dict[str, Shards]:
    """Return the last known tables of each shard that this data node has had."""
    shards: Shards = {}
    for line in _log_lines(context.horaedb.log):
        event = _EVENT.search(line) if b"ShardInfo" in line else None
        if event is None:
            continue
        tables = {number.decode(): name.decode(errors="replace") for number, name in _TABLE.findall(line)}
        shard = shards.setdefault(event[2].decode(), {"is_complete": False, "tables": {}})
        shard["at"] = line[:_TIME_LENGTH].decode(errors="replace")
        if b"Insert" in event[1]:
            shard.update(is_complete=True, tables=tables)
        elif b"create" in event[1]:
            shard["tables"].update(tables)
        else:
            for number in tables:
                shard["tables"].pop(number, None)
    return {"shards": shards}


def list_newer_tables(context: Context, source: str, logs: Sequence[Shards]) -> None:
    """Report the tables in `logs` that the snapshot or database `source` lacks."""
    # If a shard has moved, the data node with the last event has its current tables.
    shards = dict(sorted((pair for log in logs for pair in log.items()), key=lambda pair: str(pair[1]["at"])))
    tables = {int(number): name for shard in shards.values() for number, name in shard["tables"].items()}
    lost = sorted({name for _number, name in set(tables.items()) - _saved_tables(source, tables)})
    unknown = [str(number) for number in range(context.topology.shard_total) if not shards.get(str(number), {}).get("is_complete")]
    if lost:
        context.messages.append("The source lacks these tables, so they will be lost: %s." % ", ".join(lost))
    elif shards:
        context.messages.append("The source has all tables that the data nodes have logged.")
    if unknown:
        context.messages.append("The logs of the data nodes don't list all tables of the shards %s. Newer tables there will be lost." % ", ".join(unknown))


def _log_lines(log: str) -> Iterator[bytes]:
    """Yield the lines of the log and of its rotated files, oldest first. A damaged file must not prevent a restore."""
    rotated = sorted(filter(os.path.isfile, glob.glob(glob.escape(log) + "?*")), key=os.path.getmtime)
    for path in (*rotated, log):
        with contextlib.suppress(OSError, EOFError, zlib.error), gzip.open(path) if path.endswith(".gz") else open(path, "rb") as stream:
            yield from stream


def _saved_tables(source: str, tables: Mapping[int, str]) -> Set[Tuple[int, str]]:
    """Return the tables that the file contains. Compare the names too, because each cluster in HoraeMeta counts its IDs from zero."""
    if not os.path.getsize(source):
        return set()
    with open(source, "rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        keys = [(int(key[1]), key.end()) for key in _TABLE_KEY.finditer(content)]
        names = {number: name.encode() for number, name in tables.items()}
        return {(number, tables[number]) for number, end in keys if number in names and names[number] in content[end : end + _NAME_OFFSET + len(names[number])]}
