# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""A lock for work on a host's data.

A module continues on the host after its controller was killed, for up to an hour. The next run must not work on the same data.
"""

from __future__ import annotations

import contextlib
import os
from typing import Iterator

from ansible_collections.horaedb.cluster.plugins.module_utils.common import file_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

PATH = "/run/horaedb-data.lock"
# Seconds to wait for earlier work that is almost complete.
TIMEOUT = 60.0


class DataBusy(Failure):
    """Another process is working on the data. The text names it."""

    kind = "data.busy"


@contextlib.contextmanager
def locked(path: str = PATH, timeout: float = TIMEOUT, create: bool = True) -> Iterator[None]:
    """Hold the lock. Raise DataBusy if another process keeps it for `timeout` seconds. create=False only checks it, without leaving a file."""
    if not create and not os.path.exists(path):
        yield
        return
    try:
        with file_lock.locked(path, timeout=timeout) as descriptor:
            os.ftruncate(descriptor, 0)
            os.pwrite(descriptor, b"%d" % os.getpid(), 0)
            yield
    except file_lock.Busy as busy:
        raise DataBusy(
            "process %s of an interrupted run is still working on this host's data. Wait until it ends, or end it, and run the same command again" % busy.holder
        ) from busy
