# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Write HoraeDB's logs to the disk. HoraeDB itself only does so at every tenth write."""

from __future__ import annotations

import contextlib
import os
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Dict, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout

# Seconds. Two writes within one tick of the file system's clock get the same time.
TICK = 0.05
# Seconds between two syncs of all segments, for file systems that update the time of a mapped file late.
FULL_SYNC = 5.0
# Concurrent syncs share one flush of the disk's cache.
THREADS = 8
# Bytes. Linux may lower this to the disk's limit.
READ_AHEAD = 4 << 20


def sync_segment(path: str) -> None:
    with contextlib.suppress(FileNotFoundError, NotADirectoryError), open(path, "rb", buffering=0) as stream:
        os.fdatasync(stream.fileno())
        # A sync writes whole folios, and Linux's own readahead grows them to 2 MiB. This call puts single pages after the written part of the sparse file.
        os.posix_fadvise(stream.fileno(), os.fstat(stream.fileno()).st_blocks * 512, READ_AHEAD, os.POSIX_FADV_WILLNEED)


class LogSync:
    """Skips unchanged segments, because even their sync flushes the disk's cache."""

    def __init__(self, roots: Sequence[str]) -> None:
        self._roots = roots
        self._synced: Dict[str, float] = {}
        self._next_full_sync = 0.0
        self._pool = ThreadPoolExecutor(THREADS)

    def run_once(self) -> None:
        if time.monotonic() >= self._next_full_sync:
            self._synced, self._next_full_sync = {}, time.monotonic() + FULL_SYNC
        began, times = time.time(), {}
        for path in layout.segments_below(*self._roots):
            with contextlib.suppress(FileNotFoundError, NotADirectoryError):
                times[path] = os.stat(path).st_mtime
        list(self._pool.map(sync_segment, [path for path, changed in times.items() if self._synced.get(path) != changed]))
        self._synced = {path: changed for path, changed in times.items() if changed < began - TICK}
