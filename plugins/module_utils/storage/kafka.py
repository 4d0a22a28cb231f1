# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the brokers and topics of a Kafka cluster.

This only needs Python's standard library, because nothing else is installed on the host yet. The versions are the oldest that current brokers
support, including Kafka 4: ApiVersions 0 and Metadata 1, which HoraeDB's own client sends. Only Metadata 2 has the ID of the Kafka cluster.
"""

from __future__ import annotations

import contextlib
import re
import socket
import struct
import time
from dataclasses import dataclass, replace
from typing import Callable, Dict, List, Optional, Tuple, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

CLIENT = b"horaedb.cluster"
METADATA, METADATA_VERSION, IDENTITY_VERSION = 3, 1, 2
API_VERSIONS, API_VERSIONS_VERSION = 18, 0
# Bytes. A broker with ten thousand topics sends about a megabyte.
LONGEST = 64 * 1024 * 1024

# HoraeDB's topics, one of each for every shard. They don't contain the cluster's name.
TOPIC = re.compile(r"(wal|manifest)_(data|meta)_\d+")

Item = TypeVar("Item")


class NotKafka(Failure):
    """The program isn't a Kafka broker, or its answer isn't valid. The text is the reason, without a full stop."""

    kind = "storage.not_kafka"


@dataclass(frozen=True)
class Metadata:
    """A Kafka cluster. `brokers`: the advertised addresses, which clients use after their first request. `identity`: the cluster's ID, empty if unknown."""

    brokers: Tuple[Tuple[str, int], ...]
    topics: Tuple[str, ...]
    identity: str = ""

    @property
    def of_horaedb(self) -> Tuple[str, ...]:
        return tuple(sorted(topic for topic in self.topics if TOPIC.fullmatch(topic)))


class Reader:
    """The unread rest of an answer. Raises NotKafka if the answer is incomplete."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self._at = 0

    def take(self, count: int) -> bytes:
        if count < 0 or self._at + count > len(self._data):
            raise NotKafka("its answer is cut off")
        self._at += count
        return self._data[self._at - count : self._at]

    def int8(self) -> int:
        return int(struct.unpack(">b", self.take(1))[0])

    def int16(self) -> int:
        return int(struct.unpack(">h", self.take(2))[0])

    def int32(self) -> int:
        return int(struct.unpack(">i", self.take(4))[0])

    def text(self) -> Optional[str]:
        length = self.int16()
        return None if length == -1 else self.take(length).decode("utf-8", "replace")

    def array(self, item: Callable[[], Item]) -> List[Item]:
        count = self.int32()
        # Every item has at least one byte, so a larger count is invalid.
        if count > len(self._data) - self._at:
            raise NotKafka("its answer is cut off")
        return [item() for _number in range(max(0, count))]


def request(api: int, version: int, correlation: int, body: bytes = b"") -> bytes:
    header = struct.pack(">hhih", api, version, correlation, len(CLIENT)) + CLIENT
    return struct.pack(">i", len(header) + len(body)) + header + body


def api_versions(data: bytes) -> Dict[int, Tuple[int, int]]:
    """Return kind of request -> the oldest and the newest version that the broker supports."""
    reader = Reader(data)
    error = reader.int16()
    if error:
        raise NotKafka("it answered the ApiVersions request with error %d" % error)
    return {api: (oldest, newest) for api, oldest, newest in reader.array(lambda: (reader.int16(), reader.int16(), reader.int16()))}


def metadata(data: bytes, version: int = METADATA_VERSION) -> Metadata:
    reader = Reader(data)

    def broker() -> Tuple[str, int]:
        reader.int32()
        host, port = reader.text() or "", reader.int32()
        reader.text()
        return host, port

    def partition() -> None:
        reader.take(2 + 4 + 4)
        reader.array(reader.int32)
        reader.array(reader.int32)

    def topic() -> str:
        reader.int16()
        name = reader.text() or ""
        reader.int8()
        reader.array(partition)
        return name

    brokers = reader.array(broker)
    identity = reader.text() if version == IDENTITY_VERSION else None
    reader.int32()
    return Metadata(tuple(brokers), tuple(reader.array(topic)), identity or "")


def read_metadata(sock: socket.socket, timeout: float) -> Metadata:
    """Read all brokers and topics from the broker at the other end of `sock`. Raises NotKafka, and OSError if it stops answering."""
    deadline = time.monotonic() + timeout
    versions = api_versions(_answer(sock, API_VERSIONS, API_VERSIONS_VERSION, 1, b"", deadline))
    oldest, newest = versions.get(METADATA, (0, -1))
    if not oldest <= METADATA_VERSION <= newest:
        raise NotKafka("it doesn't support version %d of the metadata request, which HoraeDB sends" % METADATA_VERSION)
    # Without a list of topics, the answer contains all of them; with an empty list it contains none.
    cluster = metadata(_answer(sock, METADATA, METADATA_VERSION, 2, struct.pack(">i", -1), deadline))
    with contextlib.suppress(NotKafka, OSError):
        answer = _answer(sock, METADATA, IDENTITY_VERSION, 3, struct.pack(">i", 0), deadline)
        return replace(cluster, identity=metadata(answer, IDENTITY_VERSION).identity)
    return cluster


def _answer(sock: socket.socket, api: int, version: int, correlation: int, body: bytes, deadline: float) -> bytes:
    sock.settimeout(max(0.001, deadline - time.monotonic()))
    sock.sendall(request(api, version, correlation, body))
    (length,) = struct.unpack(">i", _exactly(sock, 4, deadline))
    if not 4 <= length <= LONGEST:
        raise NotKafka("its answer isn't in Kafka's protocol")
    answer = _exactly(sock, length, deadline)
    if struct.unpack(">i", answer[:4])[0] != correlation:
        raise NotKafka("the answer belongs to another request")
    return answer[4:]


def _exactly(sock: socket.socket, count: int, deadline: float) -> bytes:
    pieces: List[bytes] = []
    while count:
        sock.settimeout(max(0.001, deadline - time.monotonic()))
        piece = sock.recv(min(count, 1 << 20))
        if not piece:
            raise NotKafka("it closed the connection after a Kafka request")
        pieces.append(piece)
        count -= len(piece)
    return b"".join(pieces)
