"""The client port. It serves requests between the simulators, and forwards everything else unchanged to the real etcd."""

from __future__ import annotations

import json
import selectors
import socket
import socketserver
import threading
import time
from typing import Any, Optional
from urllib.parse import urlsplit

from common.http import TEXT_TYPE, Handle, Request, Response, Server, Unreachable, call, handler_class

OWN_PATHS = (b"/simulator/", b"/health", b"/v3/maintenance/alarm")
# Seconds. etcd 3.4 writes a log entry on every member for each health check, and every data node's proxy sends one each second.
HEALTH_CACHE_TIME = 0.5
CHUNK = 65536
IDLE = 3600
LONGEST_HEAD = 4096
HEAD_TIMEOUT = 5.0


class Front(Server):
    def __init__(self, host: str, port: int, etcd_url: str, rpc: Handle) -> None:
        parts = urlsplit(etcd_url)
        self.etcd = (parts.hostname or "", parts.port or 0)
        self.own = handler_class(_Own(etcd_url, rpc))
        super().__init__((host, port), _Connection)


class _Own:
    """Serves requests between the simulators, and requests for which etcd 3.4 and the embedded 3.5 use different response formats."""

    def __init__(self, etcd_url: str, rpc: Handle) -> None:
        self._etcd_url = etcd_url
        self._rpc = rpc
        self._asking = threading.Lock()
        self._health: Optional[Response] = None
        self._asked = 0.0

    def __call__(self, request: Request) -> Response:
        if request.path.startswith("/simulator/"):
            answer = self._rpc(request)
            return Response(answer.status, answer.body, answer.content_type, close=True)
        try:
            return self._recent_health() if request.path == "/health" else self._alarm(request)
        except Unreachable as error:
            return _unhealthy(error)

    def _recent_health(self) -> Response:
        """Return the health from the cache if it is recent."""
        with self._asking:
            if self._health is None or time.monotonic() - self._asked > HEALTH_CACHE_TIME:
                try:
                    self._health = self._ask_health()
                except Unreachable as error:
                    # Cache the failure too, or each waiting request would have to wait for its own timeout.
                    self._health = _unhealthy(error)
                self._asked = time.monotonic()
            return self._health

    def _ask_health(self) -> Response:
        answer = call("GET", self._etcd_url + "/health", timeout=5)
        health = answer.json()
        health.setdefault("reason", "" if answer.status == 200 else "RAFT NO LEADER")
        return Response(answer.status, json.dumps(health, separators=(",", ":")).encode(), TEXT_TYPE, close=True)

    def _alarm(self, request: Request) -> Response:
        answer = call(request.method, self._etcd_url + request.path, request.body)
        alarms = answer.json()
        if answer.status == 200 and "header" not in alarms:
            alarms["header"] = call("POST", self._etcd_url + "/v3/maintenance/status", {}).json()["header"]
        return Response(answer.status, json.dumps(alarms).encode(), answer.content_type, close=True)


def _unhealthy(error: Unreachable) -> Response:
    return Response(503, json.dumps({"health": "false", "reason": str(error)}).encode(), TEXT_TYPE, close=True)


class _Connection(socketserver.BaseRequestHandler):
    server: Front
    request: socket.socket

    def handle(self) -> None:
        self.request.settimeout(IDLE)
        head = self._head()
        if not head:
            return
        words = head.split(b" ")
        if len(words) > 1 and words[1].startswith(OWN_PATHS):
            self.server.own(self.request, self.client_address, self.server)
        else:
            self._tunnel()

    def _head(self) -> bytes:
        """Return enough of the first request to see its path, without removing it from the socket."""
        head = self.request.recv(LONGEST_HEAD, socket.MSG_PEEK)
        deadline = time.monotonic() + HEAD_TIMEOUT
        while head and head.count(b" ") < 2 and len(head) < LONGEST_HEAD and time.monotonic() < deadline:
            # MSG_PEEK doesn't wait for more data.
            time.sleep(0.005)
            head = self.request.recv(LONGEST_HEAD, socket.MSG_PEEK)
        return head

    def _tunnel(self) -> None:
        try:
            upstream = socket.create_connection(self.server.etcd, timeout=5)
        except OSError:
            return
        with upstream, selectors.DefaultSelector() as ready:
            upstream.settimeout(None)
            ready.register(self.request, selectors.EVENT_READ, upstream)
            ready.register(upstream, selectors.EVENT_READ, self.request)
            while ready.get_map():
                events: Any = ready.select(IDLE)
                if not events:
                    return
                for key, _ in events:
                    source, target = key.fileobj, key.data
                    data = source.recv(CHUNK)
                    if not data:
                        return
                    target.sendall(data)
