# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Allow only one transaction for each daemon on a host.

A module keeps running on the host after its controller was killed. The next run waits here for its end.
"""

from __future__ import annotations

import contextlib
import os
import time
from typing import Iterator

from ansible_collections.horaedb.cluster.plugins.module_utils.common import file_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused


@contextlib.contextmanager
def locked(path: str, timeout: float, create: bool = True, trace: bool = True) -> Iterator[None]:
    """Hold the lock at `path`. Without `create`, do this only if the file exists. With `trace`, write the holder into the file."""
    if not create and not os.path.exists(path):
        yield
        return
    flags = (os.O_RDWR if trace else os.O_RDONLY) | (os.O_CREAT if create else 0)
    try:
        with file_lock.locked(path, flags, timeout, folder=0o750) as descriptor:
            if trace:
                os.ftruncate(descriptor, 0)
                os.pwrite(descriptor, ("pid %d since %s" % (os.getpid(), time.strftime("%Y-%m-%d %H:%M:%S %Z"))).encode(), 0)
            yield
    except file_lock.Busy as busy:
        raise Refused(
            "another run is changing %s: %s holds %s and didn't release it within %g s. Wait for it to end, or check that "
            "process; the lock ends with it." % (os.path.dirname(path), busy.holder or "another process", path, timeout)
        ) from None
