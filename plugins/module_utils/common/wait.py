# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Wait on the host with a time limit, so that one module execution is enough for all checks."""

from __future__ import annotations

import time
from dataclasses import dataclass
from typing import Callable, Optional, Protocol


class Clock(Protocol):
    """The functions of the module `time` that wait() uses."""

    def monotonic(self) -> float: ...

    def sleep(self, seconds: float, /) -> None: ...


@dataclass(frozen=True)
class Waited:
    """The result of wait(). `missing` is None if the condition was met, otherwise the text from the last check."""

    missing: Optional[str]
    elapsed: float


def wait(
    poll: Callable[[float], Optional[str]],
    timeout: float,
    interval: float,
    times: int = 1,
    clock: Clock = time,
    is_advancing: Callable[[float], bool] = lambda _elapsed: False,
) -> Waited:
    """Call poll(seconds since the start) every `interval` until it has returned None `times` times in a row.

    The interval runs from start to start, so slow checks don't delay the next one. There is at least one check, and a last one at the end of `timeout`.
    If is_advancing(seconds since the start) is then true, the timeout begins again.
    """
    start = clock.monotonic()
    deadline = start + timeout
    in_a_row = 0
    is_last_poll = False
    while True:
        poll_start = clock.monotonic()
        missing = poll(poll_start - start)
        in_a_row = in_a_row + 1 if missing is None else 0
        now = clock.monotonic()
        if in_a_row >= times:
            return Waited(None, now - start)
        if is_last_poll or now >= deadline:
            if not is_advancing(now - start):
                return Waited(missing or "it was ready only %d of %d times in a row" % (in_a_row, times), now - start)
            deadline = clock.monotonic() + timeout
        is_last_poll = poll_start + interval >= deadline
        clock.sleep(max(0.0, (deadline if is_last_poll else poll_start + interval) - now))
