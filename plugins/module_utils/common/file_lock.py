# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""A lock on a file. It ends with the process that holds it."""

from __future__ import annotations

import contextlib
import fcntl
import os
import time
from typing import Iterator, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

_POLL_INTERVAL = 0.2
_HOLDER_BYTES = 200
_CREATE_ATTEMPTS = 100


class Busy(Failure):
    """Another process still holds the lock. `holder`: the text that it wrote into the file."""

    kind = "file_lock.busy"

    def __init__(self, holder: str) -> None:
        super().__init__(holder)
        self.holder = holder


@contextlib.contextmanager
def locked(path: str, flags: int = os.O_RDWR | os.O_CREAT, timeout: Optional[float] = None, mode: int = 0o600, folder: int = 0o755) -> Iterator[int]:
    """Acquire the lock and yield the file's descriptor.

    `flags`: as for os.open; without O_CREAT a missing file raises FileNotFoundError. `timeout`: seconds until Busy is
    raised; None waits without a limit. `mode` and `folder`: permissions of a new file and a new folder.
    """
    deadline = None if timeout is None else time.monotonic() + timeout
    while True:
        descriptor = _open(path, flags, mode, folder)
        try:
            if _acquire(descriptor, path, wait=deadline is None):
                yield descriptor
                return
            if deadline is not None and time.monotonic() >= deadline:
                raise Busy(os.pread(descriptor, _HOLDER_BYTES, 0).decode(errors="replace"))
        finally:
            os.close(descriptor)
        if deadline is not None:
            time.sleep(_POLL_INTERVAL)


def _open(path: str, flags: int, mode: int, folder: int) -> int:
    # A former holder may delete the folder between the two calls. In /proc, the same error is permanent.
    for _attempt in range(_CREATE_ATTEMPTS if flags & os.O_CREAT else 0):
        with contextlib.suppress(FileNotFoundError):
            os.makedirs(os.path.dirname(path), mode=folder, exist_ok=True)
            return os.open(path, flags, mode)
    return os.open(path, flags, mode)


def _acquire(descriptor: int, path: str, wait: bool) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX if wait else fcntl.LOCK_EX | fcntl.LOCK_NB)
        # The former holder may have deleted the file and its folder in the meantime.
        return os.path.samestat(os.fstat(descriptor), os.stat(path))
    except (BlockingIOError, FileNotFoundError):
        return False
