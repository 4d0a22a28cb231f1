# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeMeta's own keys and values in etcd (server/member/member.go and server/storage/key_path.go). Pure."""

from __future__ import annotations

from typing import Iterable, Iterator, Optional, Tuple, Union


def leader_key(root_path: str) -> str:
    return "%s/members/leader" % root_path


def map_version_key(root_path: str) -> str:
    """Return the key of the shard map's latest version, with a placeholder for the cluster ID."""
    return "%s/v1/cluster/%%020d/cluster_view/latest_version" % root_path


def maps_prefix(root_path: str, cluster_id: int) -> str:
    """Return the prefix of the shard map's versions, and of the key `latest_version`."""
    return "%s/v1/cluster/%020d/cluster_view/" % (root_path, cluster_id)


def cluster_prefix(root_path: str, cluster_id: int) -> str:
    return "%s/v1/cluster/%020d/" % (root_path, cluster_id)


def cluster_key(root_path: str, cluster_id: int) -> str:
    """Return the key of a cluster's settings."""
    return "%s/v1/cluster/info/%020d" % (root_path, cluster_id)


def nodes_prefix(root_path: str, cluster_id: int) -> str:
    """Return the prefix of the data nodes' records, which change with each heartbeat."""
    return "%s/v1/cluster/%020d/node/" % (root_path, cluster_id)


def leader_id(value: bytes) -> int:
    """Return the member ID in the leader key, whose fields are name, ID, endpoint and priority. Raises ValueError."""
    member_id = number_field(value, 2)
    if member_id is None:
        raise ValueError("the leader key contains no member ID")
    return member_id


def number_field(value: bytes, field_number: int) -> Optional[int]:
    """Return an integer field of a protobuf message, or None if it can't be read."""
    try:
        return next((content for number, content in fields(value) if number == field_number and isinstance(content, int)), None)
    except ValueError:
        return None


def fields(value: bytes) -> Iterator[Tuple[int, Union[int, bytes]]]:
    """Yield the number and the content of each field of a protobuf message. Raises ValueError."""
    offset = 0
    try:
        while offset < len(value):
            tag, offset = varint(value, offset)
            number, offset = varint(value, offset)
            if tag < 8 or (tag & 7 == 2 and offset + number > len(value)):
                raise ValueError("the message is incomplete")
            if tag & 7 == 0:
                yield tag >> 3, number
            elif tag & 7 == 2:
                yield tag >> 3, value[offset : offset + number]
                offset += number
            else:
                raise ValueError("field %d has the wire type %d" % (tag >> 3, tag & 7))
    except IndexError:
        raise ValueError("the message ends too early") from None


def encode_field(field_number: int, content: Union[int, bytes]) -> bytes:
    """Return one field of a protobuf message. Like HoraeMeta, omit it if it is zero or empty."""
    if not content:
        return b""
    if isinstance(content, int):
        return _encode_varint(field_number << 3) + _encode_varint(content)
    return _encode_varint(field_number << 3 | 2) + _encode_varint(len(content)) + content


def pack(numbers: Iterable[int]) -> bytes:
    """Return the content of a repeated integer field."""
    return b"".join(map(_encode_varint, numbers))


def unpack(content: bytes) -> Iterator[int]:
    offset = 0
    while offset < len(content):
        number, offset = varint(content, offset)
        yield number


def _encode_varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _encode_varint(number >> 7)


def varint(value: bytes, offset: int) -> Tuple[int, int]:
    """Return the protobuf integer at `offset`, and the offset after it. Raises IndexError if the value ends before."""
    number = shift = 0
    while value[offset] & 128:
        number |= (value[offset] & 127) << shift
        offset, shift = offset + 1, shift + 7
    return number | value[offset] << shift, offset + 1
