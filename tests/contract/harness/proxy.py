"""A proxy that behaves like haproxy for a data node: one address, only healthy members, and no open connections to unhealthy ones."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading
from typing import Any, Dict, Iterator, List, Optional, Tuple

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
        with upstream, self.server.track(target, upstream, self.request):
            downstream = threading.Thread(target=_pump, args=(upstream, self.request), daemon=True)
            downstream.start()
            _pump(self.request, upstream)
            downstream.join()


def _pump(source: socket.socket, target: socket.socket) -> None:
    try:
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        return


class MetaProxy(socketserver.ThreadingTCPServer):
    """The proxy. `checks` maps each member's address for data nodes to the URLs of its health checks."""

    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, checks: Dict[Address, List[str]]) -> None:
        super().__init__(("127.0.0.1", 0), _Tunnel)
        self._checks = checks
        # Both sockets of each open connection, with its member.
        self._sockets: Dict[socket.socket, Address] = {}
        self._done = threading.Event()
        # If True, no member can be reached through the proxy.
        self.unreachable = False
        self.backend: Optional[Address] = None
        threading.Thread(target=self.serve_forever, daemon=True).start()
        threading.Thread(target=self._check, daemon=True).start()

    @property
    def url(self) -> str:
        return "http://127.0.0.1:%d" % self.server_address[1]

    @contextlib.contextmanager
    def track(self, target: Address, upstream: socket.socket, client: socket.socket) -> Iterator[None]:
        self._sockets.update({upstream: target, client: target})
        try:
            yield
        finally:
            del self._sockets[upstream], self._sockets[client]

    def _check(self) -> None:
        while not self._done.wait(CHECK_INTERVAL):
            healthy_members = (
                [] if self.unreachable else [member for member, urls in self._checks.items() if all(status_of(url, timeout=1) == 200 for url in urls)]
            )
            self.backend = next(iter(healthy_members), None)
            for endpoint, target in list(self._sockets.items()):
                if target not in healthy_members:
                    # The other side may have closed it already.
                    with contextlib.suppress(OSError):
                        endpoint.shutdown(socket.SHUT_RDWR)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore errors: a stopped daemon closes its connections."""

    def close(self) -> None:
        self._done.set()
        self.shutdown()
        self.server_close()
