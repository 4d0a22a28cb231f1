# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The excerpt of a segment: the records from its first part that HoraeDB still needs. The data keeper writes it while HoraeDB runs.

An excerpt has the format of a segment. Its last record is a seal, which identifies the segment's file and the last record that was examined.
Without a matching seal, the excerpt is ignored.
"""

from __future__ import annotations

import contextlib
import os
import struct
from typing import Iterator, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import NO_TABLE, Record

SUFFIX = ".excerpt"
# The inode of the segment, and the offset and the checksum of the record.
_SEAL = struct.Struct(">QQI")


def path_of(segment_path: str, suffix: str = SUFFIX) -> str:
    return layout.kept_path(os.path.dirname(os.path.dirname(segment_path)), segment_path) + suffix


class Reading:
    """Iterates over the records of a segment's excerpt, and over the segment's later records. Another iteration yields the records added since."""

    def __init__(self, path: str) -> None:
        self.path, self.has_excerpt = path, False
        # The segment's last record so far, and the offset after it.
        self.last: Optional[Record] = None
        self.end = len(segment.HEADER)
        self._pending: List[Record] = []
        with contextlib.suppress(FileNotFoundError, ValueError, struct.error, segment.UnknownFormat):
            *records, seal = segment.records(path_of(path))
            offset = _SEAL.unpack(seal.value)[1]
            last = next(segment.records(path, offset), None)
            if last and seal == self._seal(last, offset):
                self._pending, self.last, self.end, self.has_excerpt = records, last, offset + last.size, True

    def __iter__(self) -> Iterator[Record]:
        pending, self._pending = self._pending, []
        yield from pending
        for record in segment.records(self.path, self.end):
            self.last, self.end = record, self.end + record.size
            yield record

    def sealed(self, records: List[Record]) -> List[Record]:
        """Return the content of an excerpt that replaces everything read so far."""
        return [*records, self._seal(self.last, self.end - self.last.size)] if self.last else []

    def _seal(self, last: Record, offset: int) -> Record:
        return Record(NO_TABLE, last.sequence, _SEAL.pack(os.stat(self.path).st_ino, offset, last.checksum))
