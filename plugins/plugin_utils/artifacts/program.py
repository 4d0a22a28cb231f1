# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Identify a program file on the controller. It is never run, because the controller may have another architecture."""

from __future__ import annotations

import mmap
import pathlib
import re
import struct

ELF = b"\x7fELF"
# Number in an ELF file -> the kernel's name. The daemons are only built for these architectures.
_ARCHITECTURES = {62: "x86_64", 183: "aarch64"}
# Bytes. HoraeMeta's program has 39 MB and HoraeDB's over 100 MB; compressed programs have a quarter of that.
_SMALLEST = 1 << 20
_HEAD = 1024
_TAR_MARK = slice(257, 262)
# First bytes of other file types.
_OTHERS = (
    (b"\x1f\x8b", "a gzip archive"),
    (b"\xfd7zXZ", "an xz archive"),
    (b"\x28\xb5\x2f\xfd", "a zstd archive"),
    (b"BZh", "a bzip2 archive"),
    (b"PK\x03\x04", "a zip archive"),
    (b"MZ", "a program for Windows"),
    (b"\xcf\xfa\xed\xfe", "a program for macOS"),
)
# An environment variable that only this daemon reads, so only its program contains the name (checked for 2.1.0).
_MARKERS = {"horaemeta": b"DEFAULT_CLUSTER_NODE_COUNT", "horaedb": b"HORAEDB_SERVER_ADDR"}

# Structures of a 64-bit ELF file that contain the required library versions. (elf.h)
_SECTIONS, _SECTION, _NEEDED_VERSIONS = struct.Struct("<40xQ10xHH"), struct.Struct("<4xI16xQQI"), 0x6FFFFFFE
_GLIBC = re.compile(rb"GLIBC_(\d+)\.(\d+)")


def no_program(path: pathlib.Path) -> str:
    """Return the type of a file that can't be a daemon's program. Empty for an ELF program of sufficient size, and for a script with a #! line."""
    with path.open("rb") as stream:
        head = stream.read(_HEAD)
    if head.startswith(ELF):
        size = path.stat().st_size
        return "" if size >= _SMALLEST else "a program of %d kB" % (size // 1000)
    if head.startswith(b"#!"):
        return ""
    if not head:
        return "an empty file"
    if head[_TAR_MARK] == b"ustar":
        return "a tar archive"
    if head.lstrip(b"\xef\xbb\xbf \t\r\n").lower().startswith((b"<!doctype html", b"<html")):
        return "an HTML page"
    return next((file_type for mark, file_type in _OTHERS if head.startswith(mark)), "neither an ELF program nor a script")


def other_daemon(path: pathlib.Path, daemon: str) -> str:
    """Return the other daemon that the program belongs to. Empty if it belongs to `daemon` or is unknown.

    This takes 4 ms for the right program of 109 MB, and 140 ms for a wrong one, which is read fully.
    """
    with path.open("rb") as stream:
        if stream.read(len(ELF)) != ELF:
            return ""
        with mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
            if content.find(_MARKERS[daemon]) != -1:
                return ""
            return next((other for other, marker in _MARKERS.items() if other != daemon and content.find(marker) != -1), "")


def foreign_architecture(path: pathlib.Path, machine: str) -> str:
    """Return the program's architecture if it can't run on `machine`. Empty if it can or if it is unknown."""
    with path.open("rb") as stream:
        head = stream.read(20)
    architecture = _ARCHITECTURES.get(int.from_bytes(head[18:20], "little"), "") if head.startswith(ELF) else ""
    return architecture if machine in _ARCHITECTURES.values() and architecture != machine else ""


def needed_glibc(path: pathlib.Path) -> tuple[int, ...]:
    """Return the oldest glibc that the program can use, such as (2, 34). Empty if it doesn't need glibc or if it is unknown."""
    with path.open("rb") as stream:
        head = stream.read(_SECTIONS.size)
        if not head.startswith(ELF + b"\x02\x01") or len(head) < _SECTIONS.size:
            return ()
        start, size, count = _SECTIONS.unpack(head)
        stream.seek(start)
        table = stream.read(size * count)
        if size < _SECTION.size or len(table) < size * count:
            return ()
        sections = [_SECTION.unpack_from(table, size * number) for number in range(count)]
        needed = next((names for kind, _offset, _size, names in sections if kind == _NEEDED_VERSIONS), count)
        if needed >= count:
            return ()
        _kind, offset, length, _names = sections[needed]
        stream.seek(offset)
        return max(((int(major), int(minor)) for major, minor in _GLIBC.findall(stream.read(length))), default=())
