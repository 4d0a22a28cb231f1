"""Recognizing a daemon's program by its first bytes and by a string that only one of the two daemons contains."""

from __future__ import annotations

import gzip
import os
import pathlib
import struct
import sys

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.program import (
    ELF,
    foreign_architecture,
    needed_glibc,
    no_program,
    other_daemon,
)

from tests.support.oci import layer, member

TAR_ARCHIVE = layer(member("horaedb-server"), compress=False)
META, DB = ELF + b"..DEFAULT_CLUSTER_NODE_COUNT..", ELF + b"..HORAEDB_SERVER_ADDR.."


def elf_header(architecture: int) -> bytes:
    return ELF + bytes(14) + architecture.to_bytes(2, "little")


def write_program(folder: pathlib.Path, content: bytes) -> pathlib.Path:
    path = folder / "server"
    path.write_bytes(content)
    return path


@pytest.mark.parametrize(
    ("content", "description"),
    [
        (b"", "an empty file"),
        (gzip.compress(TAR_ARCHIVE, mtime=0), "a gzip archive"),
        (TAR_ARCHIVE, "a tar archive"),
        (b"PK\x03\x04...", "a zip archive"),
        (b"\n<!DOCTYPE html>\n<html><body>Sign in</body></html>", "an HTML page"),
        (b"<HTML>", "an HTML page"),
        (b"MZ\x90", "a program for Windows"),
        (b"Not Found", "neither an ELF program nor a script"),
        (META, "a program of 0 kB"),
        (META + bytes(1 << 20), ""),
        (b"#!/usr/bin/python3\nPK\x03\x04", ""),
    ],
)
def test_a_file_that_is_not_a_program_is_described_by_type(tmp_path: pathlib.Path, content: bytes, description: str) -> None:
    assert no_program(write_program(tmp_path, content)) == description


def test_the_python_binary_is_accepted_and_bin_true_is_too_small() -> None:
    assert no_program(pathlib.Path(sys.executable)) == ""
    assert no_program(pathlib.Path("/bin/true")).startswith("a program of ")


@pytest.mark.parametrize(
    ("content", "daemon", "expected"),
    [
        (META, "horaemeta", ""),
        (DB, "horaedb", ""),
        (META, "horaedb", "horaemeta"),
        (DB, "horaemeta", "horaedb"),
        # A packed program, or a program of another version, can't be identified.
        (ELF + b"..", "horaedb", ""),
        (META + DB, "horaedb", ""),
        (b"#!/bin/sh\nDEFAULT_CLUSTER_NODE_COUNT=3 exec real", "horaedb", ""),
        (b"", "horaedb", ""),
    ],
)
def test_the_program_of_the_other_daemon_is_recognized(tmp_path: pathlib.Path, content: bytes, daemon: str, expected: str) -> None:
    assert other_daemon(write_program(tmp_path, content), daemon) == expected


@pytest.mark.parametrize(
    ("content", "machine", "expected"),
    [
        (elf_header(62), "x86_64", ""),
        (elf_header(62), "aarch64", "x86_64"),
        (elf_header(183), "x86_64", "aarch64"),
        # A 64-bit kernel runs 32-bit programs, and an unknown machine name allows no conclusion.
        (elf_header(3), "x86_64", ""),
        (elf_header(62), "i686", ""),
        (elf_header(62), "", ""),
        (b"#!/usr/bin/python3", "aarch64", ""),
        (ELF, "aarch64", ""),
    ],
)
def test_a_program_for_another_architecture_is_recognized(tmp_path: pathlib.Path, content: bytes, machine: str, expected: str) -> None:
    assert foreign_architecture(write_program(tmp_path, content), machine) == expected


def test_a_local_program_matches_the_local_architecture() -> None:
    assert foreign_architecture(pathlib.Path(sys.executable), os.uname().machine) == ""


def elf_requiring(*versions: str) -> bytes:
    """Build an ELF program with two sections: the version names, and the table of required versions."""
    names = b"\0".join([b"libc.so.6", *(version.encode() for version in versions), b""])
    head = ELF + b"\x02\x01" + struct.pack("<34xQ10xHH2x", 64, 64, 2)
    sections = b"".join(struct.pack("<4xI16xQQ24x", kind, offset, size) for kind, offset, size in ((3, 192, len(names)), (0x6FFFFFFE, 0, 0)))
    return head + sections + names


@pytest.mark.parametrize(
    ("content", "version"),
    [
        (elf_requiring("GLIBC_2.4", "GLIBC_2.34", "GLIBC_2.17", "GLIBC_PRIVATE", "GCC_3.0"), (2, 34)),
        (elf_requiring("GCC_3.0"), ()),
        (elf_requiring("GLIBC_2.34")[:100], ()),
        (elf_header(62), ()),
        (b"#!/usr/bin/python3 # GLIBC_2.34", ()),
    ],
)
def test_the_required_glibc_version_is_read_from_the_program(tmp_path: pathlib.Path, content: bytes, version: tuple[int, ...]) -> None:
    """A program that is too new for a host must be detected before it gets to that host."""
    assert needed_glibc(write_program(tmp_path, content)) == version


def test_a_local_program_needs_at_most_the_local_glibc() -> None:
    local_glibc = tuple(int(part) for part in os.confstr("CS_GNU_LIBC_VERSION").split()[1].split("."))  # type: ignore[union-attr]
    assert (2, 2) <= needed_glibc(pathlib.Path("/bin/sh").resolve()) <= local_glibc
