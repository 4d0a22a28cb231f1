"""Measure the cost of a command: duration, processor time on this machine, and bytes exchanged with the hosts."""

from __future__ import annotations

import resource
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Cost:
    """The cost of a command. `cpu`: seconds used by the controller's processes. `moved`: bytes in both directions."""

    seconds: float
    cpu: float
    moved: int


def _children_cpu() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def _bridge_bytes(bridge: str) -> int:
    counters = Path("/sys/class/net") / bridge / "statistics"
    return sum(int((counters / name).read_text()) for name in ("rx_bytes", "tx_bytes"))


def measured(work: Callable[[], object], bridge: str) -> Cost:
    """Measure `work`, which must wait for its processes. Traffic between two hosts isn't counted by the bridge."""
    cpu, moved, started = _children_cpu(), _bridge_bytes(bridge), time.monotonic()
    work()
    return Cost(time.monotonic() - started, _children_cpu() - cpu, _bridge_bytes(bridge) - moved)
