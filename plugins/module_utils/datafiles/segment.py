# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read and write the segments of HoraeDB 2.1.0's local logs (src/wal/src/local_storage_impl in apache/horaedb).

A segment has a header, records, and then zeros up to its size, which may be any. The first record that doesn't decode ends it.
"""

from __future__ import annotations

import contextlib
import errno
import os
import struct
import zlib
from typing import Iterator, NamedTuple

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

HEADER = b"\0HoraeDBWAL"
# No table has this id, so HoraeDB only counts the sequence number of such a record.
NO_TABLE = 2**63 - 1
# Version, checksum, table id, sequence number, length of the value.
_RECORD = struct.Struct(">BIQQI")
_CHECKED = struct.Struct("<QQQ")
_PIECE = 1 << 16


class UnknownFormat(Failure):
    """A file wasn't written by HoraeDB 2.1.0, and no power cut explains its content."""

    kind = "data.unknown_format"

    def __init__(self, path: str) -> None:
        super().__init__("%s doesn't have the format of HoraeDB 2.1.0" % path)


class Record(NamedTuple):
    table: int
    sequence: int
    value: bytes

    @property
    def size(self) -> int:
        return _RECORD.size + len(self.value)

    @property
    def checksum(self) -> int:
        return zlib.crc32(self.value, zlib.crc32(_CHECKED.pack(self.table, self.sequence, len(self.value))))

    def encode(self) -> bytes:
        return _RECORD.pack(0, self.checksum, self.table, self.sequence, len(self.value)) + self.value


def has_header(path: str) -> bool:
    """Return False if the creation of the segment was interrupted. Raises UnknownFormat, also for the version of its first record."""
    with open(path, "rb") as stream:
        start = stream.read(len(HEADER) + 1).rstrip(b"\0")
    if not HEADER.startswith(start):
        raise UnknownFormat(path)
    return start == HEADER


def records(path: str, offset: int = len(HEADER)) -> Iterator[Record]:
    """Yield the records that HoraeDB would read; none if it has deleted the segment. Raises UnknownFormat."""
    with contextlib.suppress(FileNotFoundError), open(path, "rb") as stream:
        remaining = os.fstat(stream.fileno()).st_size - offset if has_header(path) else 0
        stream.seek(offset)
        while remaining >= _RECORD.size:
            version, checksum, table, sequence, length = _RECORD.unpack(stream.read(_RECORD.size))
            remaining -= _RECORD.size + length
            if version or remaining < 0:
                return
            record = Record(table, sequence, stream.read(length))
            if record.checksum != checksum:
                return
            yield record


def has_bytes_after(path: str, offset: int) -> bool:
    """Return True if anything but zeros follows the offset. Holes are skipped, because they are most of a segment."""
    with open(path, "rb", buffering=0) as stream:
        while True:
            try:
                offset = stream.seek(offset, os.SEEK_DATA) + _PIECE
            except OSError as error:
                if error.errno == errno.ENXIO:
                    return False
                raise
            piece = stream.read(_PIECE)
            if piece != bytes(len(piece)):
                return True
