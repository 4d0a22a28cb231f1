"""Directories on a data node's own disk."""

from __future__ import annotations

import os
import pathlib
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import directory_checks
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.directory_checks import MOUNTS, attempt, mount_of

NAME = "horaedb_wal.data_dir"


def write_mounts(tmp_path: pathlib.Path, *lines: str) -> str:
    path = tmp_path / "mounts"
    path.write_text("".join("dev %s rw 0 0\n" % line for line in lines), encoding="utf-8")
    return str(path)


def finding_rules(folder: object, table: str = MOUNTS) -> list[str]:
    return [finding.rule for finding in attempt(str(folder), NAME, table)]


def test_a_missing_directory_passes_and_is_not_created(tmp_path: pathlib.Path) -> None:
    assert finding_rules(tmp_path / "not" / "yet", write_mounts(tmp_path, "/ ext4")) == []
    assert list(tmp_path.iterdir()) == [tmp_path / "mounts"]


def test_a_file_in_the_directory_path_is_reported(tmp_path: pathlib.Path) -> None:
    (tmp_path / "file").touch()
    [finding] = attempt(str(tmp_path / "file" / "data"), NAME)
    assert finding.rule == "disk.folder" and str(tmp_path / "file") in finding.what and NAME in finding.change


@pytest.mark.parametrize(("free", "flags", "rule"), [(10, 0, "disk.space"), (1 << 20, os.ST_RDONLY, "disk.folder")])
def test_a_full_or_read_only_file_system_is_reported(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, free: int, flags: int, rule: str
) -> None:
    monkeypatch.setattr(directory_checks.os, "statvfs", lambda _path: SimpleNamespace(f_bavail=free, f_frsize=4096, f_flag=flags))
    assert finding_rules(tmp_path, write_mounts(tmp_path, "/ ext4")) == [rule]


@pytest.mark.parametrize(("kind", "rule"), [("tmpfs", "disk.memory"), ("nfs4", "disk.shared"), ("xfs", None)])
def test_tmpfs_and_nfs_are_reported_but_xfs_is_not(tmp_path: pathlib.Path, kind: str, rule: str | None) -> None:
    assert finding_rules(tmp_path, write_mounts(tmp_path, "/ ext4", "%s %s" % (tmp_path.parent, kind))) == ([rule] if rule else [])


def test_the_last_mount_over_a_path_wins(tmp_path: pathlib.Path) -> None:
    table = write_mounts(tmp_path, "/ ext4", "/data nfs", "/data xfs", "/data\\040two tmpfs", "/database ext3")
    assert mount_of("/data/horaedb", table) == ("xfs", "/data")
    assert mount_of("/data two/x", table) == ("tmpfs", "/data two")
    assert mount_of("/", table) == ("ext4", "/")


def test_a_mount_point_may_have_spaces_and_letters_outside_ascii(tmp_path):
    assert mount_of("/srv/données 1/wal", write_mounts(tmp_path, "/ ext4", "/srv/données\\0401 tmpfs")) == ("tmpfs", "/srv/données 1")
