# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Limit the unflushed rows, and with them the WAL, the memory and the time of a replay.

HoraeDB's own limits flush single tables, but a segment stays until all of its tables are flushed. They can also lose rows (docs/planning.md).
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import time
from typing import Dict, Sequence

import shortening
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

# Seconds after which a node with few writes is flushed, and between two attempts after a failure.
MAX_AGE, RETRY = 3600.0, 60.0


class WalLimit:
    """limit: bytes. excerpt_command: a program that writes the excerpts, because a busy Python thread would delay the syncs."""

    def __init__(self, folders: Folders, url: str, limit: int, excerpt_command: Sequence[str]) -> None:
        self._folders, self._limit, self._excerpt_command = folders, limit, excerpt_command
        self._place = Place(url)
        self._flushed_sizes: Dict[str, int] = {}
        self._due = time.monotonic() + MAX_AGE
        self.problem = ""

    @property
    def _api(self) -> HoraeDB:
        return HoraeDB(self._place, Client())

    def run_once(self) -> None:
        with contextlib.suppress(CallFailed):  # HoraeDB starts or stops
            for shard in shortening.shards_with_originals(self._folders):
                if self._api.shards().get(shard) == "Ready":
                    shortening.release_originals(self._folders, shard)
            sizes = _sizes(self._folders.wal)
            growth = sum(max(0, size - self._flushed_sizes.get(path, 0)) for path, size in sizes.items())
            if growth >= self._limit or time.monotonic() >= self._due:
                self._flush(sizes)

    def _flush(self, sizes: Dict[str, int]) -> None:
        if "Ready" not in self._api.shards().values():
            return
        failed = self._api.flush().json()["failed"]
        self._flushed_sizes, self._due = sizes, time.monotonic() + (RETRY if failed else MAX_AGE)
        self.problem = "HoraeDB can't flush %d tables, such as %s" % (len(failed), failed[0]) if failed else ""
        subprocess.run(self._excerpt_command, check=False)  # it prints its errors


def _sizes(root: str) -> Dict[str, int]:
    """Return the written bytes of each segment. They are sparse files."""
    sizes = {}
    for path in layout.segments_below(root):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            sizes[path] = os.stat(path).st_blocks * 512
    return sizes
