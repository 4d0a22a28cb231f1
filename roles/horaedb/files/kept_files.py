# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Keep each file that HoraeDB deletes until the manifest's record of the deletion is on the disk.

Linker gives every SST file and segment a hard link in the folder `.kept` of its root. Releaser removes the links of deleted files.
"""

from __future__ import annotations

import contextlib
import os
import time
from collections import deque
from typing import Deque, List, Optional, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import kept, layout
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders, kept_path
from inotify import Inotify
from log_sync import sync_segment

# The root and the path of each deleted file or folder.
Deletions = Deque[Tuple[str, str]]
# Seconds between an error and the next scan of all folders.
RETRY = 10.0
GONE = (FileNotFoundError, NotADirectoryError)


class Linker:
    """Uses inotify, because a compaction may delete a file some milliseconds after a flush has written it."""

    def __init__(self, root: str, deletions: Deletions) -> None:
        self._root, self._deletions = root, deletions
        self._inotify: Optional[Inotify] = None
        self._unscanned: Deque[str] = deque()
        self._error: Optional[OSError] = None
        self._retry_at = 0.0
        self._inode = 0
        self.has_scanned = False

    def run_once(self, timeout: float = 1.0) -> None:
        """Handle the pending events, and scan one folder. An error is raised again in each call until a new scan begins."""
        try:
            self._inotify = self._inotify or Inotify()
            inode = os.stat(self._root).st_ino if os.path.isdir(self._root) else 0
            if inode != self._inode or (self._error and not self._unscanned and time.monotonic() >= self._retry_at):
                self._inode, self._error = inode, None
                self._unscanned.append(self._root)
            # HoraeDB creates the root at its first start.
            for folder, name in self._inotify.changes(0 if self._unscanned else timeout if inode else timeout / 10):
                self._update(folder, name)
            if self._unscanned:
                self._scan(self._inotify, self._unscanned.pop())
        except OSError as error:
            self._note(error)
            time.sleep(0 if self._unscanned else timeout)
        self.has_scanned |= not self._unscanned
        if self._error:
            raise self._error.with_traceback(None)

    def _scan(self, inotify: Inotify, folder: str) -> None:
        try:
            inotify.watch(folder)
        except GONE:
            self._deletions.append((self._root, folder))
        except OSError as error:
            self._note(error)
        for name in {name for name, _inode in layout.inodes(folder).items() ^ layout.inodes(kept_path(self._root, folder)).items()}:
            self._update(folder, name)

    def _update(self, folder: str, name: str) -> None:
        path = os.path.join(folder, name)
        if layout.NUMBER.fullmatch(name):
            self._unscanned.append(path)
        elif layout.SST.fullmatch(name) or layout.SEGMENT.fullmatch(name):
            try:
                _link(path, kept_path(self._root, path))
            except GONE:
                self._deletions.append((self._root, path))
            except OSError as error:
                self._note(error)

    def _note(self, error: OSError) -> None:
        if self._error is None:
            self._error, self._retry_at = error, time.monotonic() + RETRY


class Releaser:
    def __init__(self, folders: Folders, deletions: Deletions) -> None:
        self._folders, self._deletions = folders, deletions
        self._due: Set[Tuple[str, str]] = set()
        self._copied_for: List[str] = []

    def run_once(self) -> None:
        """Release the files that were deleted before the previous call. DROP TABLE deletes segments before it writes its record."""
        segments = layout.segments_below(self._folders.manifest)
        try:
            for path in segments if self._due else ():
                sync_segment(path)
            self._release({(root, path) for root, path in self._due if root != self._folders.manifest})
            # An older copy of a snapshot is enough as long as the log has all later records.
            if segments == self._copied_for or all(kept.copy_snapshots(self._folders.store).values()):
                self._copied_for = segments
                self._release(set(self._due))
        finally:
            while self._deletions:
                self._due.add(self._deletions.popleft())

    def _release(self, deletions: Set[Tuple[str, str]]) -> None:
        for root, path in sorted(deletions, reverse=True):
            link = kept_path(root, path)
            with contextlib.suppress(*GONE):
                if not os.path.isdir(link) and not os.path.exists(path):
                    os.unlink(link)
                elif not os.path.isdir(path) and not os.listdir(link):
                    os.rmdir(link)
            self._due.remove((root, path))


def _link(path: str, link: str) -> None:
    """Raises FileNotFoundError if the file is gone, and then leaves its link."""
    try:
        os.link(path, link)
    except FileExistsError:
        if not os.path.samefile(path, link):
            os.unlink(link)
            os.link(path, link)
    except FileNotFoundError:
        if not os.path.exists(path):
            raise
        os.makedirs(os.path.dirname(link), exist_ok=True)
        os.link(path, link)
