"""HTTP for the simulators: a threaded server with routes, and a client that ignores proxy settings."""

from __future__ import annotations

import http.client
import json
import socket
import socketserver
import sys
import threading
import urllib.parse
from dataclasses import dataclass, field
from typing import Any, Callable, Dict, List, Mapping, Optional, Tuple

JSON_TYPE = "application/json"
TEXT_TYPE = "text/plain; charset=utf-8"
# A host that doesn't even refuse connections must not block the caller for the whole timeout of an answer.
CONNECT_TIMEOUT = 3.0
# Seconds for which the server waits for the next request on a connection.
IDLE_TIMEOUT = 60
LONGEST_LINE = 65537


def read_headers(stream: Any) -> Dict[str, str]:
    """Read HTTP headers, with lower-case names. Python's own parser is slow, and each simulator on a host gets ten requests a second."""
    headers: Dict[str, str] = {}
    for line in iter(stream.readline, b""):
        name, colon, value = line.decode("iso-8859-1").partition(":")
        if not colon:
            break
        headers[name.lower()] = value.strip()
    return headers


class Unreachable(Exception):
    """There was no complete answer: refused, timed out or interrupted."""


@dataclass(frozen=True)
class Answer:
    status: int
    content_type: str
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


def call(
    method: str,
    url: str,
    body: Any = None,
    timeout: float = 5.0,
    content_type: str = JSON_TYPE,
    headers: Optional[Mapping[str, str]] = None,
) -> Answer:
    """Send one request on a new connection. `body`: bytes, or a value that is sent as JSON."""
    connection = Connection(url, timeout)
    try:
        return connection.call(method, urllib.parse.urlsplit(url).path, body, {"Content-Type": content_type, "Connection": "close", **(headers or {})})
    finally:
        connection.close()


class Connection:
    """A connection to one server for several requests, until the server closes it. The constructor and `call` raise Unreachable."""

    def __init__(self, url: str, timeout: float = 5.0) -> None:
        parts = urllib.parse.urlsplit(url)
        self._url = url
        self._host = parts.netloc
        try:
            self._socket = socket.create_connection((parts.hostname or "", parts.port or 80), min(timeout, CONNECT_TIMEOUT))
        except (OSError, ValueError) as error:
            raise Unreachable("%s: %s" % (url, error)) from error
        self._socket.settimeout(timeout)
        self._answers = self._socket.makefile("rb")

    def call(self, method: str, path: str, body: Any = None, headers: Optional[Mapping[str, str]] = None) -> Answer:
        payload = (body if isinstance(body, bytes) else json.dumps(body).encode()) if body is not None else b""
        # A signed request contains its own Host header.
        all_headers = {"Host": self._host, **(headers or {"Content-Type": JSON_TYPE}), "Content-Length": str(len(payload))}
        lines = ["%s %s HTTP/1.1" % (method, path or "/"), *("%s: %s" % header for header in all_headers.items())]
        try:
            self._socket.sendall("\r\n".join([*lines, "", ""]).encode("iso-8859-1") + payload)
            return self._answer()
        except (OSError, ValueError) as error:
            raise Unreachable("%s: %s" % (self._url, error or type(error).__name__)) from error

    def _answer(self) -> Answer:
        """Read an answer. Raise ConnectionError if there is none, and ValueError if it is incomplete."""
        status = self._answers.readline().split(None, 2)
        if len(status) < 2:
            raise ConnectionResetError("Remote end closed connection without response")
        headers = read_headers(self._answers)
        if headers.get("transfer-encoding", "").lower() == "chunked":
            body = b"".join(iter(self._chunk, b""))
        else:
            body = self._exactly(int(headers["content-length"])) if "content-length" in headers else self._answers.read()
        return Answer(int(status[1]), headers.get("content-type", ""), body)

    def _chunk(self) -> bytes:
        """Read a chunk. The last one is empty."""
        size = int(self._answers.readline().partition(b";")[0], 16)
        chunk = self._exactly(size)
        self._answers.readline()
        return chunk

    def _exactly(self, size: int) -> bytes:
        data = self._answers.read(size)
        if len(data) < size:
            raise ValueError("the connection was closed in the middle of an answer")
        return data

    def close(self) -> None:
        self._answers.close()
        self._socket.close()


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: bytes
    headers: Mapping[str, str] = field(default_factory=dict)
    params: Tuple[str, ...] = ()

    def json(self) -> Dict[str, Any]:
        """Return the JSON object in the body. An empty body is an empty object."""
        return dict(json.loads(self.body or b"{}"))


@dataclass(frozen=True)
class Response:
    status: int = 200
    body: bytes = b""
    content_type: str = JSON_TYPE
    close: bool = False


def json_response(data: Any, status: int = 200) -> Response:
    return Response(status, json.dumps(data, separators=(",", ":")).encode())


def text_response(text: str, status: int = 200) -> Response:
    return Response(status, text.encode(), TEXT_TYPE)


Handle = Callable[[Request], Response]


class Routes:
    """Routes with patterns like `/a/:name/b`. `missing(path_known)` returns the answer if no route matches."""

    def __init__(self, missing: Callable[[bool], Response]) -> None:
        self._missing = missing
        self._routes: List[Tuple[str, List[str], Handle]] = []

    def add(self, method: str, pattern: str, handle: Handle) -> None:
        self._routes.append((method, pattern.split("/"), handle))

    def __call__(self, request: Request) -> Response:
        parts = request.path.split("/")
        path_known = False
        for method, pattern, handle in self._routes:
            params = _match(pattern, parts)
            if params is None:
                continue
            path_known = True
            if method == request.method:
                return handle(Request(request.method, request.path, request.body, request.headers, params))
        return self._missing(path_known)


def _match(pattern: List[str], parts: List[str]) -> Optional[Tuple[str, ...]]:
    if len(pattern) != len(parts):
        return None
    params: List[str] = []
    for expected, part in zip(pattern, parts):
        if expected.startswith(":"):
            params.append(urllib.parse.unquote(part))
        elif expected != part:
            return None
    return tuple(params)


class _Handler(socketserver.BaseRequestHandler):
    """Serves one connection until the client closes it. Like the real daemons, it writes no access log."""

    handle_request: Handle

    def handle(self) -> None:
        self.request.settimeout(IDLE_TIMEOUT)
        with self.request.makefile("rb") as stream:
            while self._serve(stream):
                pass

    def _serve(self, stream: Any) -> bool:
        """Serve one request. Return True if another one may follow."""
        words = stream.readline(LONGEST_LINE).decode("iso-8859-1").split()
        if len(words) != 3:
            if words:
                self._send(Response(400, b"Bad Request", TEXT_TYPE), False)
            return False
        method, path, version = words
        headers = read_headers(stream)
        connection_header = headers.get("connection", "").lower()
        keep_alive = connection_header != "close" if version == "HTTP/1.1" else connection_header == "keep-alive"
        if headers.get("expect", "").lower() == "100-continue":
            self.request.sendall(b"HTTP/1.1 100 Continue\r\n\r\n")
        body = stream.read(int(headers.get("content-length") or 0))
        response = self.handle_request(Request(method, path.split("?", 1)[0], body, headers))
        keep_alive = keep_alive and not response.close
        self._send(response, keep_alive)
        return keep_alive

    def _send(self, response: Response, keep_alive: bool) -> None:
        head = "HTTP/1.1 %d %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n%s\r\n" % (
            response.status,
            http.client.responses.get(response.status, ""),
            response.content_type,
            len(response.body),
            "" if keep_alive else "Connection: close\r\n",
        )
        self.request.sendall(head.encode() + response.body)


def handler_class(handle: Handle) -> type:
    return type("Handler", (_Handler,), {"handle_request": staticmethod(handle)})


class Server(socketserver.TCPServer):
    """A server in which each thread accepts a connection and serves it. If no other thread is waiting for connections, it first starts one.
    A separate thread that only accepts connections took a third of a simulator's processor time.
    """

    allow_reuse_address = True
    request_queue_size = 128
    # Maximum number of threads that wait for a connection. Any further thread ends after serving its connection.
    spare = 8

    def __init__(self, *arguments: Any) -> None:
        self._waiting = 1
        self._counting = threading.Lock()
        super().__init__(*arguments)

    def serve_forever(self) -> None:
        """Accept and serve connections until the process ends."""
        while True:
            connection, address = self.get_request()
            self._take_a_thread()
            self._answer(connection, address)
            with self._counting:
                if self._waiting >= self.spare:
                    return
                self._waiting += 1

    def _take_a_thread(self) -> None:
        with self._counting:
            if self._waiting > 1:
                self._waiting -= 1
                return
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def _answer(self, connection: Any, address: Any) -> None:
        try:
            self.finish_request(connection, address)
        except Exception:
            self.handle_error(connection, address)
        finally:
            self.shutdown_request(connection)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore clients that close the connection. Any other error is a bug, so print it."""
        if not isinstance(sys.exc_info()[1], (ConnectionError, TimeoutError, socket.timeout)):
            super().handle_error(request, client_address)


def listen(host: str, port: int, handle: Handle) -> Server:
    """Listen on the port. The caller runs serve_forever. Raises OSError."""
    return Server((host, port), handler_class(handle))
