"""The part of protobuf used in the daemons' etcd values: strings, messages and unsigned numbers, by field number."""

from __future__ import annotations

from typing import Dict, Iterator, List, Tuple, Union

Field = Union[int, str, bytes]
VARINT, BYTES = 0, 2


def _varint(number: int) -> bytes:
    out = bytearray()
    while number > 0x7F:
        out.append(number & 0x7F | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def _read_varint(data: bytes, at: int) -> Tuple[int, int]:
    number = shift = 0
    while True:
        number |= (data[at] & 0x7F) << shift
        at += 1
        if data[at - 1] < 0x80:
            return number, at
        shift += 7


def pack(numbers: List[int]) -> bytes:
    return b"".join(map(_varint, numbers))


def unpack(data: bytes) -> List[int]:
    numbers, at = [], 0
    while at < len(data):
        number, at = _read_varint(data, at)
        numbers.append(number)
    return numbers


def encode(fields: Dict[int, Field]) -> bytes:
    """Encode the fields. Empty ones are omitted, as in proto3."""
    out = bytearray()
    for number, value in sorted(fields.items()):
        if not value:
            continue
        if isinstance(value, int):
            out += _varint(number << 3 | VARINT) + _varint(value)
        else:
            text = value.encode() if isinstance(value, str) else value
            out += _varint(number << 3 | BYTES) + _varint(len(text)) + text
    return bytes(out)


def decode(data: bytes) -> Dict[int, Field]:
    """Decode a message of strings and numbers. Raises ValueError."""
    return {number: value.decode() if isinstance(value, bytes) else value for number, value in fields(data)}


def fields(data: bytes) -> Iterator[Tuple[int, Union[int, bytes]]]:
    """Yield the fields in their order, also repeated ones. Raises ValueError."""
    at = 0
    try:
        while at < len(data):
            tag, at = _read_varint(data, at)
            value, at = _read_varint(data, at)
            if tag & 7 == VARINT:
                yield tag >> 3, value
            elif tag & 7 == BYTES:
                yield tag >> 3, data[at : at + value]
                at += value
            else:
                raise ValueError("field %d has wire type %d" % (tag >> 3, tag & 7))
    except IndexError:
        raise ValueError("the message ends too early") from None
