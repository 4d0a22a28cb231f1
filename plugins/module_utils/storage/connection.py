# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Connect a host to a storage service step by step: name, TCP, TLS, one HTTP answer.

Each step has its own error, because each needs another remedy, and its own time limit.
"""

from __future__ import annotations

import enum
import http.client
import re
import socket
import ssl
import time
from dataclasses import dataclass
from typing import Any, List, Mapping, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import trust
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.proxy import Proxy

# Bytes. Valid answers are short listings and objects of a few bytes.
MAX_BODY = 1024 * 1024


class RequestStep(enum.Enum):
    """The steps of a request, in their order."""

    PROXY = "proxy"
    NAME = "name"
    CONNECT = "connect"
    TLS = "tls"
    # The host has no root certificates to check the store's certificate with.
    ROOTS = "roots"
    # The certificate's issuer isn't a public CA.
    ISSUER = "issuer"
    # The certificate has expired, or is for another name.
    CERTIFICATE = "certificate"
    ANSWER = "answer"


# X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT to X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE.
_UNKNOWN_ISSUER = range(18, 22)


class Broken(Failure):
    """A request failed at `step`. The text is the reason, without a full stop."""

    kind = "storage.broken"

    def __init__(self, step: RequestStep, message: str) -> None:
        super().__init__(message)
        self.step = step


@dataclass(frozen=True)
class StorageAnswer:
    """An HTTP answer. The names in `headers` are in lower case."""

    status: int
    headers: Mapping[str, str]
    body: bytes


def without_login(address: str) -> str:
    """Return a URL or host:port without its login. The login ends at the last @, because an object store's secret may contain a slash or an @."""
    return re.sub(r"^(\w+://)?.*@", r"\1", address, flags=re.DOTALL)


def reach(host: str, port: int, timeout: float) -> socket.socket:
    """Connect to the first address of `host` that accepts a TCP connection. Raises Broken."""
    deadline = time.monotonic() + timeout
    last_error: Optional[OSError] = None
    for family, kind, protocol, _name, address in _addresses(host, port, timeout):
        sock = socket.socket(family, kind, protocol)
        try:
            sock.settimeout(max(0.001, deadline - time.monotonic()))
            sock.connect(address)
            sock.settimeout(timeout)
            return sock
        except OSError as error:
            sock.close()
            last_error = error
    raise Broken(RequestStep.CONNECT, reason(last_error, timeout) if last_error else "it has no address")


def _addresses(host: str, port: int, timeout: float) -> Any:
    """Call getaddrinfo with a time limit, because a resolver that doesn't answer must not delay a deployment."""

    def resolve() -> Any:
        try:
            return socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        except (OSError, UnicodeError) as error:
            return error

    resolved = run_parallel({host: resolve}, timeout).get(host)
    if resolved is None:
        raise Broken(RequestStep.NAME, "no resolver answered within %g s" % timeout)
    if isinstance(resolved, Exception):
        raise Broken(RequestStep.NAME, str(getattr(resolved, "strerror", None) or resolved).rstrip(".").lower())
    return resolved


def connect(host: str, port: int, secure: bool, proxy: Optional[Proxy], timeout: float) -> socket.socket:
    """Return a connection to `host` that is ready for a request, through the proxy if there is one. Raises Broken."""
    if proxy is None:
        sock = reach(host, port, timeout)
    else:
        try:
            sock = reach(proxy.host, proxy.port, timeout)
            if secure:
                _open_tunnel(sock, host, port, proxy, timeout)
        except Broken as error:
            raise Broken(RequestStep.PROXY, str(error)) from None
    return _start_tls(sock, host) if secure else sock


def _open_tunnel(sock: socket.socket, host: str, port: int, proxy: Proxy, timeout: float) -> None:
    target = "[%s]:%d" % (host, port) if ":" in host else "%s:%d" % (host, port)
    headers = {"host": target, **proxy.headers}
    try:
        sock.sendall("\r\n".join(["CONNECT %s HTTP/1.1" % target, *map("%s: %s".__mod__, headers.items()), "", ""]).encode())
        response = http.client.HTTPResponse(sock, method="CONNECT")
        response.begin()
    except (OSError, http.client.HTTPException) as error:
        sock.close()
        raise Broken(RequestStep.PROXY, reason(error, timeout)) from error
    if response.status != 200:
        sock.close()
        raise Broken(RequestStep.PROXY, "HTTP %d %s" % (response.status, response.reason))


def _start_tls(sock: socket.socket, host: str) -> ssl.SSLSocket:
    """Start TLS and check the certificate as HoraeDB does. Raises Broken."""
    roots = trust.mozilla_roots()
    if not roots:
        sock.close()
        raise Broken(RequestStep.ROOTS, "the host has no root certificates")
    try:
        return trust.context_of(roots).wrap_socket(sock, server_hostname=host)
    except ssl.SSLCertVerificationError as error:
        step = RequestStep.ISSUER if error.verify_code in _UNKNOWN_ISSUER else RequestStep.CERTIFICATE
        raise Broken(step, error.verify_message.rstrip(".")) from error
    except (OSError, ValueError) as error:
        cause = reason(error, sock.gettimeout() or 0) if isinstance(error, OSError) and not isinstance(error, ssl.SSLError) else ""
        raise Broken(RequestStep.TLS, cause or "it doesn't speak TLS (%s)" % (getattr(error, "reason", None) or error)) from error


def request(sock: socket.socket, method: str, path: str, headers: Mapping[str, str], body: bytes, timeout: float) -> StorageAnswer:
    """Send one request, return its answer, and close the connection. Raises Broken."""
    connection = http.client.HTTPConnection(headers["host"])
    connection.sock = sock
    deadline = time.monotonic() + timeout
    try:
        connection.putrequest(method, path, skip_host=True, skip_accept_encoding=True)
        for name, value in dict(headers, connection="close", **{"content-length": str(len(body))}).items():
            connection.putheader(name, value)
        connection.endheaders(body)
        response = connection.getresponse()
        pieces: List[bytes] = []
        # Since Python 3.13 the read that completes Content-Length closes the response and its socket.
        while not response.isclosed() and sum(map(len, pieces)) <= MAX_BODY:
            sock.settimeout(max(0.001, deadline - time.monotonic()))
            piece = response.read1(65536)
            if not piece:
                break
            pieces.append(piece)
        if response.length:
            # read1 doesn't notice that an answer is incomplete.
            raise ValueError("its answer is cut off")
        return StorageAnswer(response.status, {name.lower(): value for name, value in response.getheaders()}, b"".join(pieces))
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Broken(RequestStep.ANSWER, reason(error, timeout)) from error
    finally:
        connection.close()


def reason(error: Exception, timeout: float) -> str:
    if isinstance(error, socket.timeout):
        return "nothing came back within %g s" % timeout
    if isinstance(error, http.client.HTTPException) and not isinstance(error, ConnectionError):
        return "it doesn't speak HTTP (%s)" % type(error).__name__
    return str(getattr(error, "strerror", None) or error or type(error).__name__).rstrip(".").lower()
