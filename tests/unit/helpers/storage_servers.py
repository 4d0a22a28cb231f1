"""Servers with one fault each, and a fake OSS with its own signature check. All listen on loopback."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import http.server
import pathlib
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Optional

LISTING = b"<ListBucketResult></ListBucketResult>"
Reply = tuple[int, bytes, Mapping[str, str]]


class _Server(http.server.ThreadingHTTPServer):
    """A server on a free port that runs until the end of its `with` block."""

    def __init__(self, handler: type[_QuietHandler]) -> None:
        super().__init__(("127.0.0.1", 0), handler)
        self.port = int(self.server_address[1])
        self.address = "127.0.0.1:%d" % self.port
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()

    def __exit__(self, *_exception: object) -> None:
        self.shutdown()
        self.server_close()


class _QuietHandler(http.server.BaseHTTPRequestHandler):
    def log_message(self, format: str, *args: Any) -> None:
        """Don't log requests."""


class Web(_Server):
    """An HTTP server. `reply` builds the response from the request's method, path, headers and body. `methods`: one for each request so far."""

    def __init__(self, reply: Callable[[str, str, Mapping[str, str], bytes], Reply]) -> None:
        self.reply = reply
        self.methods: list[str] = []
        super().__init__(_Handler)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Print all errors except TLS errors, which tests cause on purpose with untrusted certificates."""
        if not isinstance(sys.exc_info()[1], ssl.SSLError):
            super().handle_error(request, client_address)


class _Handler(_QuietHandler):
    server: Web

    def _serve(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.server.methods.append(self.command)
        status, content, headers = self.server.reply(self.command, self.path, {k.lower(): v for k, v in self.headers.items()}, body)
        self.send_response_only(status)
        for name, value in {"Date": self.date_time_string(), "Content-Length": str(len(content)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_DELETE = _serve


def error(status: int, code: str, more: str = "", **headers: str) -> Callable[..., Reply]:
    body = "<?xml version='1.0'?><Error><Code>%s</Code><Message>said so</Message>%s</Error>" % (code, more)
    return lambda *_request: (status, body.encode(), headers)


@contextlib.contextmanager
def black_hole() -> Iterator[int]:
    """Yield a port that accepts connections but never answers."""
    with socket.create_server(("127.0.0.1", 0), backlog=50) as server:
        yield int(server.getsockname()[1])


@contextlib.contextmanager
def drip() -> Iterator[int]:
    """Yield the port of a server that sends the headers and then one byte of the body every 0.1 s, for 10 s."""

    def serve(server: socket.socket) -> None:
        with contextlib.suppress(OSError):
            wire, _peer = server.accept()
            wire.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n")
            for _ in range(100):
                wire.sendall(b"x")
                time.sleep(0.1)

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, args=(server,), daemon=True).start()
        yield int(server.getsockname()[1])


@contextlib.contextmanager
def refused() -> Iterator[int]:
    """Yield a port that refuses connections for the duration of the block."""
    with socket.socket() as holder:
        holder.bind(("127.0.0.1", 0))
        yield int(holder.getsockname()[1])


def certificate(folder: pathlib.Path, name: str = "localhost") -> pathlib.Path:
    """Create a self-signed certificate, with its key in the same file."""
    path = folder / ("%s.pem" % name)
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=%s" % name]
    command += ["-addext", "subjectAltName=DNS:%s,IP:127.0.0.1" % name, "-keyout", str(folder / "key"), "-out", str(folder / "crt")]
    subprocess.run(command, check=True, capture_output=True, timeout=60)
    path.write_bytes((folder / "crt").read_bytes() + (folder / "key").read_bytes())
    return path


@contextlib.contextmanager
def secure(pem: pathlib.Path, reply: Callable[..., Reply], ciphers: str = "") -> Iterator[Web]:
    """Run a TLS server. If `ciphers` is set, it accepts only these TLS 1.2 ciphers, and no TLS 1.3."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    if ciphers:
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        context.set_ciphers(ciphers)
    context.load_cert_chain(pem)
    with Web(reply) as web:
        # Do the handshake in the connection's thread, not in the accepting thread.
        web.socket = context.wrap_socket(web.socket, server_side=True, do_handshake_on_connect=False)
        yield web


class ForwardProxy(_Server):
    """Connects every request to `port` on this machine, whatever host it names, and records the request lines. `status`: the answer to CONNECT."""

    def __init__(self, port: int, status: int = 200) -> None:
        self.target, self.status = port, status
        self.requests: list[tuple[str, str]] = []
        super().__init__(_ProxyHandler)


class _ProxyHandler(_QuietHandler):
    server: ForwardProxy
    # The body of a request has to stay in the socket.
    rbufsize = 0

    def do_CONNECT(self) -> None:
        self.server.requests.append((self.requestline, self.headers.get("Proxy-Authorization", "")))
        self.send_response_only(self.server.status)
        self.end_headers()
        if self.server.status == 200:
            self._relay()

    def _forward(self) -> None:
        self.server.requests.append((self.requestline, self.headers.get("Proxy-Authorization", "")))
        head = "%s /%s HTTP/1.1" % (self.command, self.path.split("/", 3)[3])
        del self.headers["Connection"]
        self._relay("\r\n".join([head, *map("%s: %s".__mod__, self.headers.items()), "Connection: close", "", ""]).encode())

    do_GET = do_PUT = do_DELETE = do_HEAD = do_POST = _forward

    def _relay(self, first: bytes = b"") -> None:
        with socket.create_connection(("127.0.0.1", self.server.target)) as upstream:
            upstream.sendall(first)
            response_thread = threading.Thread(target=_copy, args=(upstream, self.connection))
            response_thread.start()
            _copy(self.connection, upstream)
            response_thread.join()
        self.close_connection = True


def _copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)


class Oss:
    """A fake OSS that verifies the version 1 signature of each request, as described in the OSS documentation."""

    def __init__(self, bucket: str, key_id: str, key_secret: str) -> None:
        self.bucket, self.key_id, self.key_secret = bucket, key_id, key_secret
        self.objects: dict[str, bytes] = {}
        self.hosts: set[str] = set()

    def __call__(self, method: str, path: str, headers: Mapping[str, str], body: bytes) -> Reply:
        self.hosts.add(headers["host"])
        key = path.split("?")[0][1:]
        text = "\n".join([method, headers.get("content-md5", ""), headers.get("content-type", ""), headers["date"], "/%s/%s" % (self.bucket, key)])
        signature = base64.b64encode(hmac.new(self.key_secret.encode(), text.encode(), hashlib.sha1).digest()).decode()
        name, _, sent_signature = headers["authorization"].partition(" ")[2].partition(":")
        if name != self.key_id:
            return error(403, "InvalidAccessKeyId")()
        if sent_signature != signature:
            return error(403, "SignatureDoesNotMatch")()
        return self._carry_out(method, key, body)

    def _carry_out(self, method: str, key: str, body: bytes) -> Reply:
        if method == "PUT":
            self.objects[key] = body
        if method == "DELETE":
            self.objects.pop(key, None)
            return 204, b"", {}
        if method == "GET" and not key:
            return 200, b"<ListBucketResult>%s</ListBucketResult>" % b"".join(b"<Key>%s</Key>" % k.encode() for k in self.objects), {}
        content: Optional[bytes] = self.objects.get(key)
        return (200, content, {}) if content is not None else error(404, "NoSuchKey")()
