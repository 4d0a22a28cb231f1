"""Parsing HoraeMeta's leader key."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata

LEADER_KEYS = [
    ("written by HoraeMeta", b"\n\x05meta1\x10\xf0\xd7\xde\xcb\xf7\xb3\xf7\xee\xb1\x01\x1a\x18http://192.0.2.11:2379", 12816643791573724144),
    ("fields in another order", b"\x1a\x01u\x10\x05\n\x01n", 5),
    ("a large varint", b"\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 2**64 - 1),
]


@pytest.mark.parametrize(("record", "expected"), [case[1:] for case in LEADER_KEYS], ids=[case[0] for case in LEADER_KEYS])
def test_the_member_id_is_parsed_from_a_leader_key(record: bytes, expected: int) -> None:
    """The record is a protobuf message."""
    assert metadata.leader_id(record) == expected


@pytest.mark.parametrize("record", [b"", b"\n\x05meta1", b"\n\x50short", b"\x10", b"\xff"])
def test_a_leader_key_without_a_member_is_refused(record: bytes) -> None:
    """Otherwise an unreadable record would yield member 0, which never leads, and the key of a running leader would be revoked."""
    with pytest.raises(ValueError):
        metadata.leader_id(record)
