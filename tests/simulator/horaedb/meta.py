"""The client for HoraeMeta, which uses a single address."""

from __future__ import annotations

import socket
from typing import Any, Dict
from urllib.parse import urlsplit

from common.http import Unreachable, call


class MetaError(Exception):
    """HoraeMeta couldn't be reached, or returned an error."""


class BadResponse(MetaError):
    """HoraeMeta returned an error. The message rarely contains the cause."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__("Bad response, resp code:%d, msg:%s." % (code, message))
        self.code, self.message = code, message


class MetaClient:
    def __init__(self, meta_addr: str, cluster: str, timeout: float) -> None:
        parts = urlsplit(meta_addr)
        if parts.scheme != "http" or not parts.hostname or not parts.port:
            raise MetaError("Invalid URL %s, expected http://host:port" % meta_addr)
        self._host, self._port = parts.hostname, parts.port
        self._cluster = cluster
        self._timeout = timeout

    def connect(self) -> None:
        """Check that HoraeMeta's port accepts connections. Raises MetaError."""
        try:
            socket.create_connection((self._address(), self._port), timeout=self._timeout).close()
        except OSError as error:
            raise MetaError("tcp connect error: %s (os error %d)" % (error.strerror or error, error.errno or 110)) from error

    def ask(self, what: str, body: Dict[str, Any]) -> Dict[str, Any]:
        """Send a request and return the answer. Raises MetaError."""
        url = "http://%s:%d/simulator/%s" % (self._address(), self._port, what)
        try:
            answer = call("POST", url, dict(body, cluster=self._cluster), self._timeout)
        except Unreachable as error:
            raise MetaError(_status(error)) from error
        try:
            data = dict(answer.json())
        except ValueError as error:
            raise MetaError('status: Unknown, message: "unexpected answer, status %d"' % answer.status) from error
        if "transport" in data:
            raise MetaError('status: Unavailable, message: "connection error: desc = %s"' % data["transport"])
        if answer.status != 200:
            raise BadResponse(int(data.get("code", 500)), str(data.get("error")))
        return data

    def _address(self) -> str:
        try:
            return socket.gethostbyname(self._host)
        except OSError as error:
            raise MetaError("failed to resolve %s: %s" % (self._host, error)) from error


def _status(error: Unreachable) -> str:
    """Format the error like tonic, HoraeDB's gRPC library."""
    cause = error.__cause__
    if isinstance(cause, TimeoutError):
        return 'status: Cancelled, message: "Timeout expired", details: [], metadata: MetadataMap { headers: {} }'
    number, reason = (cause.errno, cause.strerror) if isinstance(cause, OSError) and cause.errno else (104, "Connection reset by peer")
    return 'status: Unavailable, message: "error trying to connect: tcp connect error: %s (os error %d)"' % (reason, number)
