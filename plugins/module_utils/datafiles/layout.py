# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The folders of a data node with local storage, and the data keeper's files in them.

wal/<shard>/seg_N                                   the log of rows (segment.py)
manifest/<shard>/seg_N                              the log of tables and their files (manifest.py)
store/<schema>/<table>/N.sst, N.sst.metadata        flushed rows, written once
store/manifest/snapshot/<schema>/<table>/current    a table's manifest up to a sequence number, overwritten in place
"""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from typing import Dict, Iterator, List, Pattern

LOGS = ("wal", "manifest")
ROOTS = (*LOGS, "store")
# The data keeper's folder in each root, because a hard link can't leave its mount. HoraeDB only opens folders with a number as their name.
KEPT = ".kept"
# In the store's KEPT: the last backup's copy of each shard, mostly as hard links.
BACKUP = "backup"
SNAPSHOTS = "manifest/snapshot"
NUMBER = re.compile(r"(0|[1-9][0-9]*)")
SEGMENT = re.compile(r"seg_([0-9]+)")
SST = re.compile(r"([0-9]+)\.sst(?:\.metadata)?")


@dataclass(frozen=True)
class Folders:
    """The roots of a data node with a local WAL. `store` is empty if the object store is remote."""

    wal: str
    manifest: str
    store: str

    @classmethod
    def below(cls, wal_dir: str, store_dir: str) -> Folders:
        return cls(os.path.join(wal_dir, "wal"), os.path.join(wal_dir, "manifest"), store_dir and os.path.join(store_dir, "store"))


def kept_path(root: str, path: str) -> str:
    """Return the data keeper's counterpart of a file or folder in `root`."""
    return os.path.join(root, KEPT) + path[len(root) :]


def names_in(folder: str) -> List[str]:
    """List a folder that may be gone. An empty file takes the place of the log of a shard that has moved away."""
    try:
        return os.listdir(folder)
    except (FileNotFoundError, NotADirectoryError):
        return []


def inodes(folder: str) -> Dict[str, int]:
    try:
        with os.scandir(folder) as entries:
            return {entry.name: entry.inode() for entry in entries}
    except (FileNotFoundError, NotADirectoryError):
        return {}


def numbered(folder: str, pattern: Pattern[str] = NUMBER) -> Dict[int, str]:
    """Return number -> path of the matching entries, in ascending order."""
    matches = filter(None, map(pattern.fullmatch, names_in(folder)))
    return dict(sorted((int(match[1]), "%s/%s" % (folder, match[0])) for match in matches))


def segments_below(*roots: str) -> List[str]:
    return [path for root in roots for log in numbered(root).values() for path in numbered(log, SEGMENT).values()]


def snapshots_below(store: str) -> Iterator[str]:
    """Yield the paths of the manifest snapshots."""
    for schema in numbered(os.path.join(store, SNAPSHOTS)).values() if store else ():
        yield from filter(os.path.exists, (os.path.join(table, "current") for table in numbered(schema).values()))
