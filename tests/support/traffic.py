"""Send requests to a cluster during an operation and record the outages."""

from __future__ import annotations

import base64
import contextlib
import json
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Self
from urllib.parse import urlsplit

READS_PER_SECOND = 5.0


class Refused(Exception):
    """The node answered with an error, or didn't answer."""


class NoAnswer(Refused):
    """The node couldn't be reached, or closed the connection before answering."""


# Further header lines of the requests to data nodes. etcd would refuse them.
_HEADERS: list[str] = []


@contextlib.contextmanager
def logged_in(user: str, password: str) -> Iterator[None]:
    """Send this login to the data nodes inside a `with` block."""
    _HEADERS.append("Authorization: Basic %s\r\n" % base64.b64encode(("%s:%s" % (user, password)).encode()).decode())
    try:
        yield
    finally:
        _HEADERS.pop()


def _request(url: str, body: object, timeout: float) -> tuple[int, bytes]:
    """Send a request and return status and body, without http.client, which takes three times the processor time: the load sends 40 requests a second.
    With HTTP/1.0 the answer isn't chunked and ends with the connection.
    """
    parts = urlsplit(url)
    content = b"" if body is None else json.dumps(body).encode()
    method = "GET" if body is None else "POST"
    head = "%s %s HTTP/1.0\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n" % (method, parts.path, parts.netloc, len(content))
    head += "".join(_HEADERS if parts.path.startswith(("/sql", "/route/")) else ()) + "\r\n"
    with socket.create_connection((parts.hostname, parts.port), timeout) as connection:
        connection.sendall(head.encode() + content)
        with connection.makefile("rb") as stream:
            response_head, _, response_body = stream.read().partition(b"\r\n\r\n")
    words = response_head.split(None, 2)
    if len(words) < 2:
        raise ConnectionResetError("the connection was closed without an answer")
    return int(words[1]), response_body


def sql(node: str, statement: str, timeout: float = 3.0) -> dict[str, object]:
    """Send a statement to the data node at `node`, host:port of its HTTP port."""
    try:
        status, content = _request("http://%s/sql" % node, {"query": statement}, timeout)
        if status < 400:
            return dict(json.loads(content))
    except (OSError, ValueError) as error:
        raise NoAnswer("%s: %s" % (node, error)) from error
    raise Refused("%s: %d %s" % (node, status, content.decode(errors="replace")))


def get(url: str, timeout: float = 3.0) -> object:
    """Return the JSON at `url`."""
    return _json(url, None, timeout)


def post(url: str, body: object, timeout: float = 3.0) -> object:
    return _json(url, body, timeout)


def _json(url: str, body: object, timeout: float) -> object:
    try:
        status, content = _request(url, body, timeout)
        if status < 400:
            return json.loads(content)
    except (OSError, ValueError) as error:
        raise Refused("%s: %s" % (url, error)) from error
    raise Refused("%s: HTTP %d" % (url, status))


@dataclass(frozen=True)
class Attempt:
    """One read. `at`: seconds of the monotonic clock. `error`: None if it was answered."""

    at: float
    what: str
    error: str | None


@dataclass(frozen=True)
class Outage:
    """An outage, in seconds of the monotonic clock."""

    began: float
    ended: float

    @property
    def seconds(self) -> float:
        return self.ended - self.began


class Background:
    """Runs each of `loops` in its own thread inside a `with` block. A loop must end when `_stop` is set."""

    def __init__(self, *loops: Callable[[], None]) -> None:
        self._loops = loops

    def __enter__(self) -> Self:
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=loop, daemon=True) for loop in self._loops]
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join(10)

    def _every(self, period: float) -> Iterator[None]:
        """Yield every `period` seconds until the block ends. Missed turns are skipped."""
        due = time.monotonic()
        while not self._stop.wait(max(0.0, due - time.monotonic())):
            due = max(due + period, time.monotonic())
            yield


class Reader(Background):
    """Reads each target repeatedly inside a `with` block. `targets` maps names to functions that raise Refused."""

    def __init__(self, targets: dict[str, Callable[[], object]]) -> None:
        super().__init__(*(partial(self._loop, name, call) for name, call in targets.items()))
        self._lock = threading.Lock()
        self.attempts: list[Attempt] = []

    def _loop(self, name: str, call: Callable[[], object]) -> None:
        for _ in self._every(1 / READS_PER_SECOND):
            started = time.monotonic()
            try:
                call()
                error = None
            except Refused as refused:
                error = str(refused)
            with self._lock:
                self.attempts.append(Attempt(started, name, error))

    def outages(self, name: str) -> list[Outage]:
        """Return the outages of this target, each from the first failed read to the next successful one."""
        return outages([attempt for attempt in self.attempts if attempt.what == name])

    def failures(self) -> list[Attempt]:
        return [attempt for attempt in self.attempts if attempt.error]


def outages(attempts: Sequence[Attempt]) -> list[Outage]:
    ended_outages: list[Outage] = []
    began: float | None = None
    last = 0.0
    for attempt in sorted(attempts, key=lambda item: item.at):
        last = attempt.at
        if attempt.error and began is None:
            began = attempt.at
        elif not attempt.error and began is not None:
            ended_outages.append(Outage(began, attempt.at))
            began = None
    return ended_outages if began is None else [*ended_outages, Outage(began, last)]


class Samples(Background):
    """Calls a function about 10 times a second inside a `with` block."""

    def __init__(self, call: Callable[[], object]) -> None:
        super().__init__(self._loop)
        self._call = call
        self._taken: list[tuple[float, object]] = []

    def at(self, moment: float) -> object:
        """Return the last result before `moment` of the monotonic clock, or None if that call raised Refused."""
        return [answer for taken, answer in self._taken if taken < moment][-1]

    def _loop(self) -> None:
        while not self._stop.is_set():
            try:
                answer = self._call()
            except Refused:
                answer = None
            self._taken.append((time.monotonic(), answer))
            self._stop.wait(0.1)


# The interval of HoraeMeta's scheduler, which assigns shards to a data node.
TICK = 5.0


def too_long(seconds: Sequence[float], longest: float) -> list[float]:
    """Return the outages that are too long. With several outages, one may last a scheduler interval more, because the machine may have paused."""
    late = sorted(duration for duration in seconds if duration > longest)
    return late if len(seconds) < 3 or len(late) > 1 or (late and late[0] > longest + TICK) else []
