"""Atomic writes: a file appears complete or not at all."""

from __future__ import annotations

import os
import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import beside, replacing, unnamed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_system import sync_file_system


class Killed(BaseException):
    """Simulates SIGKILL, after which no cleanup runs."""


def test_the_file_appears_only_when_complete_and_has_mode_0600(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(b"former")
    with replacing(str(path)) as stream:
        stream.write(b"new")
        stream.flush()
        assert path.read_bytes() == b"former"
    assert path.read_bytes() == b"new"
    assert path.stat().st_mode & 0o777 == 0o600
    assert os.listdir(tmp_path) == ["file"]


def test_the_mode_is_set_before_the_file_appears(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "file"

    def prepare(temporary: str) -> None:
        assert not path.exists()
        os.chmod(temporary, 0o640)

    with replacing(str(path), prepare) as stream:
        stream.write(b"new")
    assert path.stat().st_mode & 0o777 == 0o640


def test_a_failure_keeps_the_previous_file(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(b"former")
    with pytest.raises(OSError, match="full"), replacing(str(path)) as stream:
        stream.write(b"half")
        raise OSError("the disk is full")
    assert path.read_bytes() == b"former"
    assert os.listdir(tmp_path) == ["file"]


def test_a_temporary_file_left_by_a_kill_is_overwritten(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "file"
    with pytest.raises(Killed), replacing(str(path)) as stream:
        stream.write(b"half")
        raise Killed
    assert os.listdir(tmp_path) == [os.path.basename(beside(str(path)))]
    with replacing(str(path)) as stream:
        stream.write(b"new")
    assert os.listdir(tmp_path) == ["file"]
    assert path.read_bytes() == b"new"


def test_an_unnamed_file_is_kept_if_renamed_and_removed_on_error(tmp_path: pathlib.Path) -> None:
    with unnamed(str(tmp_path)) as (stream, name):
        stream.write(b"new")
        os.replace(name, tmp_path / "file")
    assert (tmp_path / "file").read_bytes() == b"new"
    with pytest.raises(ValueError, match="refused"), unnamed(str(tmp_path)) as (stream, name):
        raise ValueError("refused")
    assert os.listdir(tmp_path) == ["file"]


def test_the_folder_is_synced_after_the_rename(tmp_path, monkeypatch):
    synced = []
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.append((os.fstat(descriptor).st_ino, os.listdir(tmp_path))))
    with replacing(str(tmp_path / "file")) as stream:
        stream.write(b"new")
    assert synced[-1] == (tmp_path.stat().st_ino, ["file"])


def test_a_failed_sync_is_an_error(tmp_path):
    with pytest.raises(OSError, match="missing"):
        sync_file_system(str(tmp_path / "missing"))
