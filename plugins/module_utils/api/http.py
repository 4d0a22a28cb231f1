# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HTTP and JSON requests to a cluster's daemons, with a time limit and precise errors.

Proxies from the environment are never used: the addresses belong to the cluster, and a proxy's answer could make a dead host seem alive.
"""

from __future__ import annotations

import contextlib
import errno
import http.client
import json
import socket
import threading
import time
from dataclasses import dataclass
from typing import Any, Callable, Dict, Hashable, List, Mapping, Optional, Tuple, TypeVar, Union
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

# Seconds. A healthy daemon answers within milliseconds, even during an election. HoraeMeta forgets a data node after 10 s,
# so an unreachable host must be noticed well before that.
REQUEST_TIMEOUT = 2.0

# Seconds that the threads may need after the end of their requests to return the answers.
THREAD_GRACE = 0.25

# The longest answers are lists of shards and tables, with a few hundred bytes for each.
MAX_BODY = 16 * 1024 * 1024

# Length of an error in messages. HoraeDB repeats statements and options in the middle of its error chains.
LONGEST = 480

Key = TypeVar("Key", bound=Hashable)
Result = TypeVar("Result")


# Statuses that other programs return for unknown requests. The daemons hardly ever return them for ours.
FOREIGN_STATUSES = (301, 302, 400, 401, 403, 404, 405, 501)

# Errors of this host, which don't concern the requested daemon.
LOCAL_ERRORS = (errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS, errno.EADDRNOTAVAIL, errno.EPERM)

# The open connections of each thread, by host and port.
_idle_connections = threading.local()


class CallFailed(Failure):
    """A request failed or had no valid answer. The text is one sentence without a full stop."""

    kind = "call.failed"

    sentence = "%s %s"

    def __init__(self, url: str, reason: str) -> None:
        super().__init__(self.sentence % (url, reason))
        self.url = url
        self.reason = reason


class Unreachable(CallFailed):
    """There was no answer."""

    kind = "call.unreachable"

    sentence = "%s: %s"

    def __init__(self, url: str, reason: str, not_listening: bool = False, not_sent: bool = False) -> None:
        """not_listening: the port isn't the daemon's. not_sent: an error of this host, so the state of the daemon is unknown."""
        super().__init__(url, reason)
        self.not_listening, self.not_sent = not_listening, not_sent


class TimedOut(Unreachable):
    """There was no answer in time. A daemon that received the request may still carry it out."""

    kind = "call.timed_out"


class BadAnswer(CallFailed):
    """The answer was a refusal, an error, or not understood."""

    kind = "call.bad_answer"

    def __init__(self, url: str, reason: str, status: int) -> None:
        super().__init__(url, reason)
        self.status = status


@dataclass(frozen=True)
class Answer:
    """An HTTP answer with any status."""

    url: str
    status: int
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode("utf-8", "replace").strip()

    def json(self) -> Any:
        """Return the JSON document of an answer with status 200. Raises BadAnswer for all others."""
        if self.status != 200:
            raise self.bad("answered HTTP %d: %s" % (self.status, error_text(self)))
        try:
            return json.loads(self.body)
        except ValueError:
            raise self.bad("answered something that isn't JSON: %s" % _shorten(self.text)) from None

    @property
    def strange(self) -> bool:
        """True if the answer seems to come from another program."""
        return self.status in FOREIGN_STATUSES or self.body.lstrip()[:1] not in (b"", b"{", b"[")

    def bad(self, reason: str) -> BadAnswer:
        return BadAnswer(self.url, reason, self.status)


class Client:
    """A client whose requests share one time limit."""

    def __init__(self, timeout: float = REQUEST_TIMEOUT) -> None:
        self._timeout = timeout
        self._end = time.monotonic() + timeout

    def left(self) -> float:
        """Return the remaining seconds, 0 if the time is up."""
        return max(0.0, self._end - time.monotonic())

    def call(self, method: str, url: str, body: Any = None, headers: Optional[Mapping[str, str]] = None, keep_alive: bool = False) -> Answer:
        """Send a request. Without an HTTP answer it raises Unreachable or TimedOut. keep_alive: reuse the connection in this thread."""
        idle = vars(_idle_connections) if keep_alive else {}

        def send(connection: http.client.HTTPConnection) -> Answer:
            with contextlib.ExitStack() as cleanup:
                cleanup.callback(connection.close)
                if connection.sock is not None:
                    connection.sock.settimeout(self._socket_timeout())
                data = None if body is None else json.dumps(body).encode()
                connection.request(method, path, data, dict(headers or {}, Connection="keep-alive" if keep_alive else "close"))
                answer = self._read_answer(url, connection)
                if keep_alive and connection.sock is not None:
                    idle[address] = connection
                    cleanup.pop_all()
                return answer

        try:
            host, port, path = split(url)
            address = "%s:%d" % (host, port)
            if address in idle:
                # A restart of the daemon closes the connection. Only a new connection shows whether the daemon is reachable.
                with contextlib.suppress(ConnectionError):
                    return send(idle.pop(address))
            return send(http.client.HTTPConnection(host, port, timeout=self._socket_timeout()))
        except (OSError, ValueError, http.client.HTTPException) as error:
            error_class = TimedOut if isinstance(error, socket.timeout) else Unreachable
            not_sent = isinstance(error, socket.gaierror) or getattr(error, "errno", None) in LOCAL_ERRORS
            raise error_class(url, self._reason(error), isinstance(error, ConnectionRefusedError), not_sent) from error

    def get(self, url: str) -> Answer:
        return self.call("GET", url)

    def connect(self, host: str, port: int) -> None:
        """Open a TCP connection and close it again. Raises Unreachable."""
        try:
            socket.create_connection((host, port), timeout=self._socket_timeout()).close()
        except (OSError, ValueError) as error:
            raise Unreachable("%s:%d" % (host, port), self._reason(error)) from error

    def _read_answer(self, url: str, connection: http.client.HTTPConnection) -> Answer:
        sock = connection.sock
        sock.settimeout(self._socket_timeout())
        response = connection.getresponse()
        body: List[bytes] = []
        size = 0
        while size <= MAX_BODY:
            # Since Python 3.13 the read that completes Content-Length closes the response and its socket.
            chunk = b""
            if not response.isclosed():
                sock.settimeout(self._socket_timeout())
                chunk = response.read1(65536)
            if not chunk:
                if response.length:
                    raise ValueError("the connection closed before the end of its answer")
                response.close()
                return Answer(url, response.status, b"".join(body))
            body.append(chunk)
            size += len(chunk)
        raise ValueError("its answer is longer than %d bytes" % MAX_BODY)

    def _socket_timeout(self) -> float:
        remaining = self.left()
        if remaining <= 0:
            raise socket.timeout()
        return remaining

    def _reason(self, error: Exception) -> str:
        if isinstance(error, socket.timeout):
            return "nothing within %g s" % self._timeout
        if isinstance(error, socket.gaierror):
            return "the name can't be resolved"
        if isinstance(error, http.client.HTTPException) and not isinstance(error, ConnectionError):
            return "it isn't speaking HTTP (%s)" % type(error).__name__
        if isinstance(error, OSError) and error.strerror:
            return error.strerror.lower()
        return str(error) or type(error).__name__


@dataclass
class PolledPlace:
    """The Place of a daemon that the shard keeper polls. Daemon clears `former` after the first answer at `url`.

    keep_alive: reuse connections, because a new connection costs a member more than the answer.
    """

    url: str
    former: str = ""
    keep_alive: bool = False


AnyPlace = Union[Place, PolledPlace]


class Daemon:
    """A daemon whose port may change at its next restart. If it doesn't answer at the new port yet, requests go to the former port.

    Another program may use either port in the meantime. Without this check, a leader seemed to hang because of such a program and was killed.
    """

    def __init__(self, place: AnyPlace, client: Client) -> None:
        self.url, self._former = place.url, place.former
        self._polled = place if isinstance(place, PolledPlace) else None
        self._client = client

    def call(self, method: str, path: str, body: Any = None, headers: Optional[Mapping[str, str]] = None) -> Answer:
        """Send a request, like Client.call()."""
        keep_alive = self._polled is not None and self._polled.keep_alive
        if not self._former:
            return self._client.call(method, self.url + path, body, headers, keep_alive)
        foreign_answer: Optional[Answer] = None
        failures: List[Unreachable] = []
        for url in (self.url, self._former):
            try:
                answer = self._client.call(method, url + path, body, headers, keep_alive)
            except Unreachable as error:
                failures.append(error)
                if isinstance(error, TimedOut):
                    break
                continue
            if not answer.strange:
                if self._polled and url == self._polled.url:
                    self._polled.former = ""
                # Later requests go there too.
                self.url, self._former = url, ""
                return answer
            failures.append(Unreachable(answer.url, "another program answers", not_listening=True))
            if url == self.url:
                foreign_answer = answer
        # A daemon may refuse a module's request with such a status, for example an SQL statement, but never a poll.
        if foreign_answer is not None and not self._polled:
            return foreign_answer
        # If the new port couldn't be tried, the daemon may be running there.
        raise failures[0] if failures[0].not_sent else failures[-1]


def parse_answer(url: str, document: Any, parse: Callable[[Any], Result]) -> Result:
    """Return `parse(document)`. Raises BadAnswer if the document has an unexpected structure."""
    try:
        return parse(document)
    except (AttributeError, KeyError, TypeError, ValueError):
        raise BadAnswer(url, "returned an unknown format: %s" % _shorten(json.dumps(document)), 200) from None


def run_parallel(jobs: Mapping[Key, Callable[[], Result]], timeout: float) -> Dict[Key, Result]:
    """Run all jobs in parallel. Return the results that are ready in time, and raise the first exception of a job.

    The threads are daemon threads, because a thread that hangs in a name lookup can't be stopped and must not keep the process alive.
    """
    results: Dict[Key, Result] = {}
    failures: List[BaseException] = []

    def run(key: Key, job: Callable[[], Result]) -> None:
        try:
            results[key] = job()
        except BaseException as error:
            failures.append(error)

    threads = [threading.Thread(target=run, args=item, daemon=True) for item in jobs.items()]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + timeout + THREAD_GRACE
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    if failures:
        raise failures[0]
    return dict(results)


def split(url: str) -> Tuple[str, int, str]:
    """Return host, port and path. Raises ValueError."""
    parts = urlsplit(url)
    if parts.scheme != "http" or not parts.hostname:
        raise ValueError("not an http:// address")
    path = parts.path or "/"
    return parts.hostname, parts.port or 80, path + "?" + parts.query if parts.query else path


def error_text(answer: Answer) -> str:
    """Return the error in a daemon's answer: HoraeMeta's error and msg, HoraeDB's message, etcd's error, or the whole text."""
    try:
        document = json.loads(answer.body)
    except ValueError:
        return _shorten(answer.text)
    if not isinstance(document, dict):
        return _shorten(answer.text)
    parts = [_without_stack(str(document[key])) for key in ("error", "msg", "message") if document.get(key)]
    # etcd's gateway returns the same text as `error` and `message`.
    return _shorten(": ".join(dict.fromkeys(parts)) or answer.text)


def _without_stack(text: str) -> str:
    """Return the first line. HoraeMeta's `msg` has the cause there, followed by a Go stack trace."""
    return text.strip().split("\n", 1)[0].strip()


def _shorten(text: str) -> str:
    """Keep the beginning and the end of a long text. HoraeDB's errors begin with what failed and end with the cause."""
    line = " ".join(text.split())
    if len(line) <= LONGEST:
        return line
    head = LONGEST // 3
    return line[:head] + " ... " + line[head + len(" ... ") - LONGEST :]
