"""Encode heartbeats of data nodes that don't exist. A static cluster accepts them and forgets such a node 10 s after its last heartbeat."""

from __future__ import annotations

from collections.abc import Iterator

# rpc NodeHeartbeat(NodeHeartbeatRequest) in HoraeDB's meta_service.proto.
METHOD = "/meta_service.MetaRpcService/NodeHeartbeat"


def _varint(number: int) -> bytes:
    low, rest = number & 0x7F, number >> 7
    return bytes([low | 0x80]) + _varint(rest) if rest else bytes([low])


def _field(number: int, value: bytes | str | int) -> bytes:
    """Encode one field of a protobuf message: text, a message, or an unsigned number."""
    if isinstance(value, int):
        return _varint(number << 3) + _varint(value)
    data = value.encode() if isinstance(value, str) else value
    return _varint(number << 3 | 2) + _varint(len(data)) + data


def heartbeat(cluster: str, name: str, lease_ms: int) -> bytes:
    """Encode a NodeHeartbeatRequest: header = 1 {node = 1, cluster_name = 2}, info = 2 {endpoint = 1, lease = 2, zone = 3, binary_version = 4}."""
    header = _field(1, name) + _field(2, cluster)
    info = _field(1, name) + _field(2, lease_ms) + _field(3, "") + _field(4, "2.1.0")
    return _field(1, header) + _field(2, info)


def names(count: int) -> Iterator[str]:
    """Yield names with addresses reserved for benchmarks (RFC 2544)."""
    for number in range(count):
        yield "198.18.%d.%d:8831" % divmod(number + 1, 250)
