# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The entries of a directory that a daemon or this collection has created. Only these are deleted, replaced, moved or given to another user."""

from __future__ import annotations

import fnmatch
import os
from typing import Iterable, List

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import ROOTS, names_in

# The remains of interrupted operations, and the data that a restore has replaced.
_WORK = (".new-*", ".held-data", ".horaedb-moving", "replaced-*")
DATA = {
    "horaedb": (*ROOTS, "cache", "sst_cache", "tracing", "tracing.*", "moved-shards.json", *_WORK),
    "horaemeta": ("etcd", "wal", "etcd.log", "restore", "restored", *_WORK),
    "horaedb-shard-keeper": ("shard_keeper.prom*", "node_addresses.json*", *_WORK),
}
ANY_DATA = tuple(pattern for patterns in DATA.values() for pattern in patterns)
SNAPSHOTS = ("[0-9]*T[0-9]*Z.snapshot", "restored", ".new-*")
# The daemon's log and logrotate's copies.
LOG = "%s.log*"
# Other programs use these names too, so the folder's entries decide.
_CONTENTS = {"cache": ("sst_cache",), "tracing": ("tracing*",), "restore": ("etcd", "wal")}


def own_names(directory: str, patterns: Iterable[str] = ANY_DATA) -> List[str]:
    names = names_in(directory)
    candidates = sorted({name for pattern in patterns for name in fnmatch.filter(names, pattern)})
    return [name for name in candidates if name not in _CONTENTS or not foreign_names(os.path.join(directory, name), _CONTENTS[name])]


def foreign_names(directory: str, patterns: Iterable[str] = ANY_DATA, nested: Iterable[str] = ()) -> List[str]:
    """Return the other entries. nested: further directories of the daemon, whose parents aren't foreign."""
    parents = {os.path.relpath(path, directory).partition("/")[0] for path in nested}
    return sorted(set(names_in(directory)) - {"lost+found", *own_names(directory, patterns), *parents})
