"""Digests of files."""

from __future__ import annotations

import hashlib
import io
import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.common.digest import sha256_of, sha256_of_stream

CONTENT = bytes(range(256)) * 10_000


def test_a_file_of_several_chunks_has_the_right_digest(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(CONTENT)
    assert sha256_of(str(path)) == hashlib.sha256(CONTENT).hexdigest()


def test_a_stream_is_copied_while_it_is_hashed() -> None:
    written = io.BytesIO()
    assert sha256_of_stream(io.BytesIO(CONTENT), written.write) == hashlib.sha256(CONTENT).hexdigest()
    assert written.getvalue() == CONTENT


def test_a_missing_file_raises_file_not_found(tmp_path: pathlib.Path) -> None:
    with pytest.raises(FileNotFoundError):
        sha256_of(str(tmp_path / "gone"))
