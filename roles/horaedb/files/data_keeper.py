# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Protect a data node's files from a power cut, and keep its logs short (docs/power.md).

keep      runs beside HoraeDB: syncs its logs (log_sync.py), keeps its deleted files (kept_files.py) and flushes it (wal_limit.py)
recover   runs before HoraeDB's start, after an unclean end (recovery.py)
excerpt   runs after a flush: selects the log records that are still needed (shortening.py)
shorten   runs before HoraeDB's start, after a clean end: removes the other records
check     prints the damaged tables as JSON

systemd only runs `keep` while HoraeDB runs, so no kept file is released before the recovery.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
import threading
import time
import traceback
from collections import deque
from pathlib import Path
from typing import Callable, NoReturn

import shortening
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, layout, protection
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import UnknownFormat
from kept_files import Deletions, Linker, Releaser
from log_sync import LogSync
from recovery import recover

# Seconds. A power cut loses the rows of one interval, and of the time that the disk needs for a sync.
SYNC_INTERVAL = 0.1
RELEASE_INTERVAL = FLUSH_INTERVAL = 1.0


class Job(threading.Thread):
    """Repeats a function. Each job has its own thread, so that a slow or failing job doesn't delay the others."""

    def __init__(self, purpose: str, function: Callable[[], None], interval: float, max_age: float = protection.MAX_AGE) -> None:
        super().__init__(name=purpose, daemon=True)
        self._function, self._interval, self._max_age = function, interval, max_age
        self._error, self._began = "", time.monotonic()
        self.start()

    @property
    def problem(self) -> str:
        reason = "the disk doesn't answer" if time.monotonic() - self._began > self._max_age else self._error
        return reason and "the data keeper can't %s: %s" % (self.name, reason)

    def run(self) -> None:
        while True:
            self._began = time.monotonic()
            try:
                self._function()
                self._error = ""
            except OSError as error:
                self._error = str(error)
            except Exception:  # systemd starts the keeper again
                traceback.print_exc()
                os._exit(1)
            time.sleep(max(0.0, self._began + self._interval - time.monotonic()))


def keep(folders: Folders, options: argparse.Namespace) -> NoReturn:
    deletions: Deletions = deque()
    linkers = [Linker(root, deletions) for root in (folders.wal, folders.manifest, folders.store) if root]
    jobs = [
        Job("sync the logs", LogSync([folders.wal, folders.manifest]).run_once, SYNC_INTERVAL),
        *(Job("link new files", linker.run_once, 0) for linker in linkers),
        # The first copy of the snapshots syncs one file for each table.
        Job("release deleted files", Releaser(folders, deletions).run_once, RELEASE_INTERVAL, max_age=600),
    ]
    # The mark of hooks.sh is outdated if HoraeDB was started while the keeper was disabled.
    Path(folders.manifest, layout.KEPT, "stopped").unlink(missing_ok=True)
    from wal_limit import WalLimit  # slow to import

    directories = ["--wal-dir", options.wal_dir, "--store-dir", options.store_dir]
    wal_limit = WalLimit(folders, options.url, options.wal_limit << 20, [sys.executable, "-IBS", sys.argv[0], "excerpt", *directories])
    if options.url:
        jobs.append(Job("limit the WAL", wal_limit.run_once, FLUSH_INTERVAL, max_age=float("inf")))
    if options.port:
        from data_metrics import serve  # slow to import

        serve(options.port, options.report, ["check", *directories])
    previous = protection.STARTING
    while True:
        problem = next(filter(None, (job.problem for job in jobs)), "" if all(linker.has_scanned for linker in linkers) else protection.STARTING)
        protection.write_report(problem, options.report, wal_limit.problem)
        if problem != previous:
            print(problem or "the data node is protected", flush=True)
        previous = problem
        time.sleep(0.1 if problem == protection.STARTING else 1)


def shorten(folders: Folders, with_new_excerpts: bool) -> None:
    """A failure doesn't prevent HoraeDB's start, because the logs are complete after each step."""
    try:
        if with_new_excerpts:
            shortening.write_excerpts(folders)
        for root in (folders.wal, folders.manifest):
            for log in layout.numbered(root).values():
                shortening.replace_segments(log)
    except OSError as error:
        print("data keeper: the logs can't be shortened, so the start takes longer: %s" % error)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("keep", "recover", "excerpt", "shorten", "check"))
    parser.add_argument("--wal-dir", required=True)
    parser.add_argument("--store-dir", default="", help="empty for a remote object store")
    parser.add_argument("--port", type=int, default=0, help="for Prometheus")
    parser.add_argument("--url", default="", help="HoraeDB's HTTP port, for the flushes")
    parser.add_argument("--wal-limit", type=int, default=64, help="MiB of new records after which all tables are flushed")
    parser.add_argument("--report", default=protection.REPORT)
    options = parser.parse_args()
    folders = Folders.below(options.wal_dir, options.store_dir)
    if options.command == "keep":
        keep(folders, options)
    try:
        if options.command == "check":
            print(json.dumps(damage.damaged_tables(folders)))
        elif options.command == "excerpt":
            shortening.write_excerpts(folders)
        elif options.command == "shorten":
            shorten(folders, with_new_excerpts=False)
        else:
            for change in recover(folders):
                print("data keeper: %s" % change, flush=True)
            shorten(folders, with_new_excerpts=True)
    except UnknownFormat as error:
        print("data keeper: %s, so the files are left alone" % error)
        return os.EX_DATAERR if options.command == "check" else 0
    except OSError as error:
        print("data keeper: ERROR: can't %s HoraeDB's files: %s. Check the disk and its free space." % (options.command, error))
        return os.EX_IOERR
    return 0
