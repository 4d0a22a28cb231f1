"""A client for etcd's JSON gateway, in which keys and values are base64 and numbers are strings."""

from __future__ import annotations

import base64
import random
import socket
import threading
from dataclasses import dataclass
from typing import Any, Callable, Dict, List, Optional, Sequence, TypeVar, Union

from common.http import Answer, Connection, Unreachable, call

T = TypeVar("T")


class EtcdError(Exception):
    """etcd answered with an error."""


def b64(text: Union[str, bytes]) -> str:
    return base64.b64encode(text.encode() if isinstance(text, str) else text).decode()


def _key_range(key: str, prefix: bool) -> Dict[str, str]:
    """Return the part of a request that selects one key, or all keys with this prefix."""
    first_key_after = key[:-1] + chr(ord(key[-1]) + 1)
    return {"key": b64(key), "range_end": b64(first_key_after)} if prefix else {"key": b64(key)}


@dataclass(frozen=True)
class KeyValue:
    key: str
    raw: bytes
    create_revision: int
    lease: int

    @property
    def value(self) -> str:
        return self.raw.decode()


@dataclass(frozen=True)
class Status:
    member: int
    leader: int


class Etcd:
    """Sends each request to a random endpoint, like the real clients. If an endpoint refuses the connection, the next one is used; a timeout is raised.
    `keep_connections`: keep one connection per thread, which halves the cost.
    """

    def __init__(self, endpoints: Sequence[str], timeout: float = 5.0, keep_connections: bool = False) -> None:
        self._endpoints = [e if "://" in e else "http://" + e for e in endpoints]
        self._timeout = timeout
        self._keep_connections = keep_connections
        self._kept = threading.local()

    def post(self, path: str, body: Dict[str, Any]) -> Dict[str, Any]:
        answer = self._spread(lambda endpoint: self._call(endpoint, path, body))
        if answer.status != 200:
            try:
                raise EtcdError(str(answer.json()["error"]))
            except (ValueError, KeyError):
                raise EtcdError("HTTP %d" % answer.status) from None
        return dict(answer.json())

    def _spread(self, send: Callable[[str], T]) -> T:
        last_error = Unreachable("no endpoint")
        for endpoint in random.sample(self._endpoints, len(self._endpoints)):
            try:
                return send(endpoint)
            except Unreachable as error:
                last_error = error
                if isinstance(error.__cause__, socket.timeout):
                    break
        raise last_error

    def _call(self, endpoint: str, path: str, body: Dict[str, Any]) -> Answer:
        if not self._keep_connections:
            return call("POST", endpoint + path, body, self._timeout)
        connections: Dict[str, Connection] = self._kept.__dict__
        reused = endpoint in connections
        connection = connections.pop(endpoint, None)
        try:
            connection = connection or Connection(endpoint, self._timeout)
            answer = connection.call("POST", path, body)
        except Unreachable as error:
            if connection:
                connection.close()
            # The server has closed the idle connection. After a timeout the request isn't repeated.
            if reused and isinstance(error.__cause__, ConnectionError):
                return self._call(endpoint, path, body)
            raise
        connections[endpoint] = connection
        return answer

    def status(self) -> Status:
        answer = self.post("/v3/maintenance/status", {})
        return Status(int(answer["header"]["member_id"]), int(answer.get("leader", 0)))

    def range(self, key: str, prefix: bool = False) -> List[KeyValue]:
        return _kvs(self.post("/v3/kv/range", _key_range(key, prefix)))

    def get(self, key: str) -> Optional[KeyValue]:
        entries = self.range(key)
        return entries[0] if entries else None

    def get_local(self, key: str) -> Optional[KeyValue]:
        """Read the key from this member's local copy, like a watch. Other members may have a newer value."""
        entries = _kvs(self.post("/v3/kv/range", {"key": b64(key), "serializable": True}))
        return entries[0] if entries else None

    def txn(self, success: List[Dict[str, Any]], compare: Optional[List[Dict[str, Any]]] = None) -> bool:
        return bool(self.post("/v3/kv/txn", {"compare": compare or [], "success": success}).get("succeeded", False))

    def create(self, key: str, value: bytes, lease: int) -> bool:
        """Write the key unless it exists."""
        return self.txn([put(key, value, lease)], [{"key": b64(key), "target": "CREATE", "result": "EQUAL", "create_revision": "0"}])

    def delete(self, key: str, prefix: bool = False) -> None:
        self.post("/v3/kv/deleterange", _key_range(key, prefix))

    def grant(self, ttl: int) -> int:
        return int(self.post("/v3/lease/grant", {"TTL": str(ttl)})["ID"])

    def keepalive(self, lease: int) -> int:
        """Return the new TTL, or 0 if the lease has expired."""
        return _ttl(self.post("/v3/lease/keepalive", {"ID": str(lease)}))

    def stream(self) -> LeaseStream:
        return self._spread(lambda endpoint: LeaseStream(Connection(endpoint, self._timeout)))

    def remaining(self, lease: int) -> int:
        """Return the remaining seconds; less than 1 if the lease has expired."""
        return int(self.post("/v3/lease/timetolive", {"ID": str(lease)}).get("TTL", 0))

    def revoke(self, lease: int) -> None:
        self.post("/v3/lease/revoke", {"ID": str(lease)})


class LeaseStream:
    """Renews a lease through one member, like etcd's clients. A restart of that member ends the stream."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    def keepalive(self, lease: int) -> int:
        """Return the new TTL, or 0 if the lease has expired."""
        answer = self._connection.call("POST", "/v3/lease/keepalive", {"ID": str(lease)})
        if answer.status != 200:
            raise EtcdError("HTTP %d" % answer.status)
        return _ttl(answer.json())

    def close(self) -> None:
        self._connection.close()


def _kvs(answer: Dict[str, Any]) -> List[KeyValue]:
    return [
        KeyValue(base64.b64decode(kv["key"]).decode(), base64.b64decode(kv.get("value", "")), int(kv["create_revision"]), int(kv.get("lease", 0)))
        for kv in answer.get("kvs", [])
    ]


def _ttl(answer: Dict[str, Any]) -> int:
    return int(answer.get("result", {}).get("TTL", 0))


def put(key: str, value: Union[str, bytes], lease: int = 0) -> Dict[str, Any]:
    """Return a put operation for a transaction."""
    return {"request_put": {"key": b64(key), "value": b64(value), "lease": str(lease)}}


def drop(key: str) -> Dict[str, Any]:
    """Return a delete operation for a transaction."""
    return {"request_delete_range": {"key": b64(key)}}
