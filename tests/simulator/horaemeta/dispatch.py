"""Send orders from the leader to data nodes, over HTTP on their grpc_port instead of gRPC."""

from __future__ import annotations

import threading
import time
from typing import Any, Dict, Tuple

from common.http import Unreachable, call

# gRPC's reconnection back-off in seconds: the first pause, the growth factor and the longest pause.
FIRST, FACTOR, LONGEST = 1.0, 1.6, 120.0
CALL_TIMEOUT = 20.0


class DispatchError(Exception):
    """The node couldn't be reached, or returned an error."""


class BackOff:
    """Computes when a failed connection is tried again.
    The pauses grow with the time since the first failure, even without requests: a node that was contacted while it was dead stays unreachable for a while
    after it returns.
    """

    def __init__(self) -> None:
        self._schedule: Dict[str, Tuple[float, float]] = {}

    def blocked(self, node: str, now: float) -> bool:
        return node in self._schedule and now < self._schedule[node][0]

    def failed(self, node: str, now: float) -> None:
        upcoming, pause = self._schedule.get(node, (now, FIRST))
        while upcoming <= now:
            upcoming += pause
            pause = min(pause * FACTOR, LONGEST)
        self._schedule[node] = (upcoming, pause)

    def succeeded(self, node: str) -> None:
        self._schedule.pop(node, None)


class Dispatcher:
    def __init__(self) -> None:
        self._backoff = BackOff()
        self._lock = threading.Lock()

    def send(self, node: str, order: str, body: Dict[str, Any]) -> None:
        """Send an order to a data node. Raises DispatchError."""
        with self._lock:
            if self._backoff.blocked(node, time.monotonic()):
                raise DispatchError("dial %s: connection is in back-off after earlier failures" % node)
        try:
            answer = call("POST", "http://%s/simulator/%s" % (node, order), body, CALL_TIMEOUT)
        except Unreachable as error:
            with self._lock:
                self._backoff.failed(node, time.monotonic())
            raise DispatchError("dial %s: %s" % (node, error)) from error
        with self._lock:
            self._backoff.succeeded(node)
        if answer.status != 200:
            raise DispatchError("%s on %s: %s" % (order, node, answer.body[:500].decode(errors="replace")))
