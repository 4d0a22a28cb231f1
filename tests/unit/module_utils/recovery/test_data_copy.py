"""Backup and restore of a data node's directories. A faulty archive or restore would be noticed only when no other copy is left."""

from __future__ import annotations

import contextlib
import errno
import getpass
import json
import os
import pathlib
import shutil
from types import ModuleType

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, data_move
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.data_copy import CopyRefused
from ansible_collections.horaedb.cluster.plugins.modules import data_copy as data_copy_module
from ansible_collections.horaedb.cluster.plugins.modules import data_move as data_move_module

WAL = "wal/wal/0/seg_0"


@pytest.fixture
def data_dir(tmp_path: pathlib.Path) -> pathlib.Path:
    folder = tmp_path / "data"
    (folder / WAL).parent.mkdir(parents=True)
    (folder / WAL).write_bytes(b"rows" * 1000)
    (folder / "store").mkdir()
    return folder


def restore(archive: str, *paths: pathlib.Path) -> str:
    return data_copy.restore(archive, [str(path) for path in paths], getpass.getuser(), "2026")


@pytest.mark.parametrize("compressor", ["zstd", "gzip"])
def test_a_lost_directory_is_restored_from_its_archive(
    data_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, compressor: str
) -> None:
    which = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name: which(name) if name == compressor else None)
    archive, size = data_copy.save([str(data_dir), str(data_dir / "wal")], str(tmp_path / "copies"), "db1")
    assert size == (tmp_path / "copies" / pathlib.Path(archive).name).stat().st_size
    shutil.rmtree(data_dir)
    assert restore(archive, data_dir) == ""
    assert (data_dir / WAL).read_bytes() == b"rows" * 1000
    assert sorted(path.name for path in data_dir.iterdir()) == ["store", "wal"]


def file_contents(folder: pathlib.Path) -> dict[str, bytes]:
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def test_the_archive_contains_the_held_state_although_the_node_keeps_writing(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """An archive must show a single moment, and the held files must not use disk space permanently."""
    (data_dir / "store" / "1.sst").write_bytes(b"rows")
    held = file_contents(data_dir)
    assert data_copy.hold([str(data_dir), str(data_dir / "wal")])
    # The node writes to the log in place and merges files. The second hold is the rerun after a killed run.
    with (data_dir / WAL).open("r+b") as log:
        log.write(b"newer")
    assert data_copy.hold([str(data_dir)])
    held[WAL] = (data_dir / WAL).read_bytes()
    with (data_dir / WAL).open("r+b") as log:
        log.write(b"newest")
    (data_dir / "store" / "1.sst").unlink()
    (data_dir / "store" / "2.sst").write_bytes(b"merged")
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1", held=True)
    assert not (data_dir / data_copy.HELD).exists()
    shutil.rmtree(data_dir)
    restore(archive, data_dir)
    assert file_contents(data_dir) == held
    with pytest.raises(CopyRefused, match="no saved state"):
        data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1", held=True)


def test_a_failed_backup_releases_the_held_files(data_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a full backup share would use up more of the data nodes' own disks every day."""
    assert data_copy.hold([str(data_dir)]) and data_copy.release([str(data_dir)], check_mode=True) and (data_dir / data_copy.HELD).exists()
    monkeypatch.setattr(data_copy.shutil, "disk_usage", lambda _path: shutil._ntuple_diskusage(100, 99, 1))  # type: ignore[attr-defined]
    with pytest.raises(CopyRefused, match="MiB free"):
        data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1", held=True)
    assert not (data_dir / data_copy.HELD).exists() and not data_copy.release([str(data_dir)])


def test_nothing_is_held_on_a_full_disk(data_dir: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = file_contents(data_dir)
    monkeypatch.setattr(data_copy.shutil, "disk_usage", lambda _path: shutil._ntuple_diskusage(100, 99, 1))  # type: ignore[attr-defined]
    assert not data_copy.hold([str(data_dir)])
    assert file_contents(data_dir) == before and not (data_dir / data_copy.HELD).exists()


@pytest.mark.parametrize("held", [False, True])
def test_a_symlinked_data_directory_is_archived_with_its_contents(data_dir: pathlib.Path, tmp_path: pathlib.Path, held: bool) -> None:
    """If a node's data is on another disk, the archive must contain the rows and not just the link."""
    link, rows = tmp_path / "link", file_contents(data_dir)
    link.symlink_to(data_dir)
    assert not held or data_copy.hold([str(link)])
    archive, _size = data_copy.save([str(link)], str(tmp_path / "copies"), "db1", held=held)
    for path in list(data_dir.iterdir()):
        shutil.rmtree(path)
    restore(archive, link)
    assert file_contents(data_dir) == rows and link.is_symlink()


@pytest.mark.parametrize("relative_path", ["wal", "wal/wal"])
def test_a_symlink_inside_the_data_directory_is_refused(data_dir: pathlib.Path, tmp_path: pathlib.Path, relative_path: str) -> None:
    """The archive would look complete but lack a log that is on a faster disk."""
    (data_dir / relative_path).rename(tmp_path / "fast")
    (data_dir / relative_path).symlink_to(tmp_path / "fast")
    with pytest.raises(CopyRefused, match="data/%s is a link" % relative_path):
        data_copy.refuse([str(data_dir), str(data_dir / "wal")], str(tmp_path / "copies"))


def test_a_missing_data_directory_is_refused(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    with pytest.raises(CopyRefused, match="store doesn.t exist"):
        data_copy.refuse([str(data_dir), str(tmp_path / "store")], str(tmp_path / "copies"))


def test_one_directory_under_two_names_is_copied_once(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """If each name were treated as a part of the other, the archive would be empty."""
    (tmp_path / "link").symlink_to(data_dir)
    archive, _size = data_copy.save([str(tmp_path / "link"), str(data_dir)], str(tmp_path / "copies"), "db1")
    rows = file_contents(data_dir)
    shutil.rmtree(data_dir / "wal")
    restore(archive, tmp_path / "link", data_dir)
    assert rows == {name: content for name, content in file_contents(data_dir).items() if not name.startswith("replaced-")}


def test_tar_exit_status_1_is_accepted_only_for_held_files(data_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """tar reports a change if HoraeDB merges files during the backup. That doesn't harm held files."""
    assert data_copy.hold([str(data_dir)])
    tar = tmp_path / "bin" / "tar"
    tar.parent.mkdir()
    tar.write_text("#!/bin/sh\n%s \"$@\"\nexit 1\n" % shutil.which("tar"))
    tar.chmod(0o755)
    monkeypatch.setenv("PATH", "%s:%s" % (tar.parent, os.environ["PATH"]))
    data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1", held=True)
    with pytest.raises(CopyRefused, match="archive couldn.t be written"):
        data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")


def test_a_restore_moves_the_existing_data_to_a_replaced_directory(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")
    (data_dir / WAL).write_bytes(b"newer")
    replaced_dir = pathlib.Path(restore(archive, data_dir))
    assert (replaced_dir / WAL).read_bytes() == b"newer"
    assert (data_dir / WAL).read_bytes() == b"rows" * 1000
    # The replaced directory is excluded from the next archive, or the next restore would collide with it.
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1-again")
    assert data_copy.restore(archive, [str(data_dir)], getpass.getuser(), "2027") == str(data_dir / "replaced-2027")
    assert (replaced_dir / WAL).read_bytes() == b"newer"


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda archive: archive.write_bytes(archive.read_bytes()[:-1]), "damaged"),
        (lambda archive: archive.with_name(archive.name + ".sha256").unlink(), "its digest"),
        (lambda archive: archive.unlink(), "can't be read"),
    ],
)
def test_a_damaged_archive_is_refused_and_changes_nothing(data_dir: pathlib.Path, tmp_path: pathlib.Path, damage: object, message: str) -> None:
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")
    (data_dir / WAL).write_bytes(b"newer")
    damage(pathlib.Path(archive))  # type: ignore[operator]
    with pytest.raises(CopyRefused, match=message):
        restore(archive, data_dir)
    assert (data_dir / WAL).read_bytes() == b"newer"


def remove_source_list(archive: str) -> None:
    """Remove the list of source directories, which older archives don't have."""
    digest = pathlib.Path(archive + data_copy.DIGEST)
    digest.write_text(digest.read_text().splitlines()[0])


@pytest.mark.parametrize("old_format", [False, True])
def test_an_archive_is_restored_into_a_directory_that_has_moved(data_dir: pathlib.Path, tmp_path: pathlib.Path, old_format: bool) -> None:
    """move.yml must not make earlier archives useless, and each directory must get its own files."""
    rows, (log, moved) = file_contents(data_dir), (tmp_path / "a log", tmp_path / "further" / "down")
    log.mkdir()
    (log / "1").write_text("log")
    archive, _size = data_copy.save([str(data_dir), str(log)], str(tmp_path / "copies"), "db1")
    if old_format:
        remove_source_list(archive)
    shutil.rmtree(data_dir)
    restore(archive, moved, log)
    assert (file_contents(moved), (log / "1").read_text()) == (rows, "log")


def test_verification_refuses_an_archive_whose_directories_cannot_be_matched(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """This must be detected before the data node is stopped, and the store's data must not end up in the log directory."""
    archive, _size = data_copy.save([str(data_dir / "wal"), str(data_dir / "store")], str(tmp_path / "copies"), "db1")
    for targets in (["/mnt/a", "/mnt/b"], [str(data_dir / "wal")]):
        with pytest.raises(CopyRefused, match="store and .*wal, .*ambiguous"):
            data_copy.verify(archive, targets)


def test_a_full_disk_is_reported_as_the_cause(data_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """tar's last line only reports that there were previous errors."""
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")
    tar = tmp_path / "bin" / "tar"
    tar.parent.mkdir()
    tar_errors = "tar: wal: Cannot write: No space left on device\ntar: Exiting with failure status due to previous errors"
    tar.write_text("#!/bin/sh\n[ \"$LC_ALL\" = C ] && echo '%s' >&2 || echo 'tar: Beende mit Fehlerstatus' >&2\nexit 2\n" % tar_errors)
    tar.chmod(0o755)
    monkeypatch.setenv("PATH", "%s:%s" % (tar.parent, os.environ["PATH"]))
    with pytest.raises(CopyRefused, match="No space left on device$"):
        restore(archive, data_dir)


def test_an_archive_inside_the_data_directory_is_refused(data_dir: pathlib.Path) -> None:
    with pytest.raises(CopyRefused, match="inside the directory"):
        data_copy.save([str(data_dir)], str(data_dir / "copies"), "db1")


def test_an_archive_on_the_data_disk_requires_an_explicit_option(data_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """If a share isn't mounted, its archives would end up on the disk that they are meant to protect."""
    with pytest.raises(CopyRefused, match="horaedb_data_backup_same_disk=true"):
        data_copy.refuse([str(data_dir)], str(tmp_path / "copies"), same_disk=False)
    # Another file system, which has no free space.
    with pytest.raises(CopyRefused, match="MiB free"):
        data_copy.refuse([str(data_dir)], "/proc/copies", same_disk=False)


def test_a_full_disk_is_refused_before_anything_is_written(data_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(data_copy.shutil, "disk_usage", lambda _path: shutil._ntuple_diskusage(100, 99, 1))  # type: ignore[attr-defined]
    with pytest.raises(CopyRefused, match="has 0 MiB free"):
        data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")
    assert not (tmp_path / "copies").exists()


@pytest.mark.parametrize(
    ("module", "implementation", "options"),
    [
        (data_copy_module, data_copy, {"state": "saved", "paths": ["/var/lib/horaedb"], "archive": "/mnt/db1"}),
        (data_move_module, data_move, {"directories": [{"source": "/var/lib/horaedb", "target": "/mnt/db1"}], "user": "root", "root": "/opt/horaedb"}),
    ],
    ids=["copy", "move"],
)
def test_a_write_error_is_reported_with_the_target_path(
    module: ModuleType, implementation: ModuleType, options: dict[str, object], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The error of a failed write has no file name, so the operator would read `None: No space left on device`."""

    def fail(*_: object) -> None:
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr(implementation, "refuse", fail)
    with patch_module_args({**options, "_ansible_check_mode": True}), pytest.raises(SystemExit):
        module.main()
    assert json.loads(capsys.readouterr().out)["msg"] == "/mnt/db1: No space left on device"


@pytest.mark.parametrize(("state", "check_mode"), [("verified", False), ("restored", True), ("restored", False)])
def test_a_mount_inside_the_data_directory_is_refused_also_in_check_mode(data_dir, tmp_path, monkeypatch, capsys, state, check_mode):
    archive, _size = data_copy.save([str(data_dir)], str(tmp_path / "copies"), "db1")
    monkeypatch.setattr("os.path.ismount", lambda path: path == str(data_dir / "wal"))
    monkeypatch.setattr(data_copy_module.work_lock, "locked", lambda **_options: contextlib.nullcontext())
    options = {"state": state, "paths": [str(data_dir)], "archive": archive, "user": getpass.getuser(), "time": "2026", "root": str(tmp_path)}
    with patch_module_args({**options, "_ansible_check_mode": check_mode}), pytest.raises(SystemExit):
        data_copy_module.main()
    result = json.loads(capsys.readouterr().out)
    assert result["failed"] and "mounted on %s" % (data_dir / "wal") in result["msg"]
