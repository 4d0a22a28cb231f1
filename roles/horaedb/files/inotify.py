# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Linux's notifications about new and deleted files. Python's library has no interface to them."""

from __future__ import annotations

import ctypes
import errno
import os
import select
import struct
import weakref
from typing import Dict, Iterator, Tuple

# From inotify(7).
MOVED_FROM, MOVED_TO, CREATE, DELETE, OVERFLOW, IGNORED, ONLY_FOLDER = 0x40, 0x80, 0x100, 0x200, 0x4000, 0x8000, 0x1000000
EVENT = struct.Struct("iIII")
LIMITS = {errno.ENOSPC: "raise the sysctl fs.inotify.max_user_watches", errno.EMFILE: "raise the sysctl fs.inotify.max_user_instances"}


class Inotify:
    def __init__(self) -> None:
        self._libc = ctypes.CDLL(None, use_errno=True)
        self._descriptor = _checked(self._libc.inotify_init1(os.O_CLOEXEC))
        weakref.finalize(self, os.close, self._descriptor)
        self._folders: Dict[int, str] = {}

    def watch(self, folder: str) -> None:
        mask = MOVED_FROM | MOVED_TO | CREATE | DELETE | ONLY_FOLDER
        self._folders[_checked(self._libc.inotify_add_watch(self._descriptor, os.fsencode(folder), mask))] = folder

    def changes(self, timeout: float) -> Iterator[Tuple[str, str]]:
        """Yield the folder and the name of changed entries. Raises OSError if the kernel has dropped events."""
        events = os.read(self._descriptor, 1 << 16) if select.select([self._descriptor], [], [], timeout)[0] else b""
        offset = 0
        while offset < len(events):
            watch, mask, _cookie, length = EVENT.unpack_from(events, offset)
            offset += EVENT.size + length
            if mask & OVERFLOW:
                raise OSError(errno.ENOBUFS, "too many files changed at once")
            if mask & IGNORED:
                self._folders.pop(watch, None)
            elif watch in self._folders:
                yield self._folders[watch], os.fsdecode(events[offset - length : offset].rstrip(b"\0"))


def _checked(result: int) -> int:
    if result < 0:
        number = ctypes.get_errno()
        raise OSError(number, "inotify: %s" % LIMITS.get(number, os.strerror(number)))
    return result
