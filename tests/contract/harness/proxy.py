"""A proxy that behaves like haproxy for a data node: one address, only healthy members, and no open connections to unhealthy ones."""

from __future__ import annotations

import socket
import socketserver
import threading
from typing import Any, Dict, List, Optional, Tuple

from harness.web import status_of

CHECK_INTERVAL = 0.5
Address = Tuple[str, int]


class _Tunnel(socketserver.BaseRequestHandler):
    server: MetaProxy

    def handle(self) -> None:
        target = self.server.backend
        if target is None:
            return
        try:
            upstream = socket.create_connection(target, timeout=1)
        except OSError:
            return
        upstream.settimeout(60)
        with self.server.track(target, upstream, self.request):
            downstream = threading.Thread(target=_pump, args=(upstream, self.request), daemon=True)
            downstream.start()
            _pump(self.request, upstream)
            downstream.join()


def _pump(source: socket.socket, target: socket.socket) -> None:
    try:
        while True:
            data = source.recv(65536)
            if not data:
                break
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        return


class _Connection:
    """An open connection, registered with the proxy."""

    def __init__(self, connections: Dict[_Connection, Address], target: Address, upstream: socket.socket, client: socket.socket) -> None:
        self._connections = connections
        self._target = target
        self._upstream, self._client = upstream, client

    def __enter__(self) -> None:
        self._connections[self] = self._target

    def __exit__(self, *_: object) -> None:
        del self._connections[self]
        self._upstream.close()

    def disconnect(self) -> None:
        for endpoint in (self._upstream, self._client):
            try:
                endpoint.shutdown(socket.SHUT_RDWR)
            except OSError:
                # The other side has already closed it.
                continue


class MetaProxy(socketserver.ThreadingTCPServer):
    """The proxy. `checks` maps each member's address for data nodes to the URLs of its health checks."""

    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, checks: Dict[Address, List[str]]) -> None:
        super().__init__(("127.0.0.1", 0), _Tunnel)
        self._checks = checks
        self._connections: Dict[_Connection, Address] = {}
        self._done = threading.Event()
        # If True, no member can be reached through the proxy.
        self.unreachable = False
        self.backend: Optional[Address] = None
        threading.Thread(target=self.serve_forever, daemon=True).start()
        threading.Thread(target=self._check, daemon=True).start()

    @property
    def url(self) -> str:
        return "http://127.0.0.1:%d" % self.server_address[1]

    def track(self, target: Address, upstream: socket.socket, client: socket.socket) -> _Connection:
        return _Connection(self._connections, target, upstream, client)

    def _check(self) -> None:
        while not self._done.wait(CHECK_INTERVAL):
            healthy_members = (
                [] if self.unreachable else [member for member, urls in self._checks.items() if all(status_of(url, timeout=1) == 200 for url in urls)]
            )
            self.backend = next(iter(healthy_members), None)
            for connection, target in list(self._connections.items()):
                if target not in healthy_members:
                    connection.disconnect()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore errors: a stopped daemon closes its connections."""

    def close(self) -> None:
        self._done.set()
        self.shutdown()
        self.server_close()
