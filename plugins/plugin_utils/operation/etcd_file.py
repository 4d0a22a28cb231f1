# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the keys in a snapshot of etcd. etcdctl can only restore one, and its cluster would contact the former data nodes.

The file is a bbolt database. Its bucket `key` maps each revision to the message KeyValue.
"""

from __future__ import annotations

import struct
from typing import Any, Dict, Iterator, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.metadata import fields

# Flags and number of elements; magic number, page size, root page and transaction; an element's child page; an element's offset and two sizes.
_PAGE, _META, _BRANCH, _LEAF = struct.Struct("<8xHH4x"), struct.Struct("<16xI4xI4xQ24xQ"), struct.Struct("<8xQ"), struct.Struct("<4xIII")
_MAGIC, _IS_BRANCH = 0xED0CDAED, 1
# A revision has 17 bytes. That of a deletion has another one.
_DELETION_LENGTH = 18


def read_keys(content: bytes) -> Dict[str, bytes]:
    """Return the current value of each key. Raises ValueError."""
    values = {}
    try:
        magic, page_size = _META.unpack_from(content)[:2]
        if magic != _MAGIC:
            raise ValueError("it isn't a database of etcd")
        root = max((_META.unpack_from(content, offset) for offset in (0, page_size)), key=lambda meta: meta[3])[2]
        bucket = dict(_entries(content, root * page_size, page_size))[b"key"]
        page = int.from_bytes(bucket[:8], "little")
        # A small bucket has its only page after its header.
        for revision, message in _entries(content, page * page_size, page_size) if page else _entries(bucket, 16, page_size):
            entry: Dict[int, Any] = dict(fields(message))
            values[entry[1].decode()] = None if len(revision) == _DELETION_LENGTH else entry.get(5, b"")
    except (KeyError, struct.error):
        raise ValueError("it is incomplete") from None
    return {key: value for key, value in values.items() if value is not None}


def _entries(content: bytes, page: int, page_size: int) -> Iterator[Tuple[bytes, bytes]]:
    flags, count = _PAGE.unpack_from(content, page)
    for element in range(page + _PAGE.size, page + _PAGE.size + count * _LEAF.size, _LEAF.size):
        if flags & _IS_BRANCH:
            yield from _entries(content, _BRANCH.unpack_from(content, element)[0] * page_size, page_size)
        else:
            offset, key_size, value_size = _LEAF.unpack_from(content, element)
            value = element + offset + key_size
            yield content[element + offset : value], content[value : value + value_size]
