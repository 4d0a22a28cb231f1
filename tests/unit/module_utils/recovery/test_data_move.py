"""The moved data is the only copy. A partial copy must never count as complete, nor foreign files as the daemon's."""

from __future__ import annotations

import getpass
import os
import pathlib
import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, data_move
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.data_move import MoveRefused

ROWS = b"rows" * 1000


@pytest.fixture
def old_dir(tmp_path: pathlib.Path) -> pathlib.Path:
    (tmp_path / "old" / "store" / "0").mkdir(parents=True)
    (tmp_path / "old" / "store" / "0" / "1.sst").write_bytes(ROWS)
    (tmp_path / "old" / "manifest").write_bytes(b"m")
    return tmp_path / "old"


def moves(*folders: pathlib.Path) -> list[tuple[str, str]]:
    source, target = map(str, folders)
    return [(source, target)]


def test_a_move_copies_the_data_and_is_idempotent(old_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    new_dir = tmp_path / "disk" / "new"
    data_move.refuse(moves(old_dir, new_dir))
    assert data_move.move(moves(old_dir, new_dir))
    assert (new_dir / "store" / "0" / "1.sst").read_bytes() == ROWS and sorted(path.name for path in new_dir.iterdir()) == ["manifest", "store"]
    assert (old_dir / "manifest").exists(), "the source is kept"
    data_move.refuse(moves(old_dir, new_dir))
    assert not data_move.move(moves(old_dir, new_dir))
    assert not data_move.change_owner([str(new_dir)], getpass.getuser())


def test_most_data_is_copied_while_the_daemon_runs(old_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """The downtime must not last as long as a full copy, and the node must not come back with outdated files."""
    new_dir, store = tmp_path / "new", old_dir / "store" / "0"
    (store / "2.sst").write_bytes(b"merged soon")
    assert data_move.copy_ahead(moves(old_dir, new_dir)) and not data_move.copy_ahead(moves(old_dir, new_dir))
    assert not (new_dir / "manifest").exists(), "the daemon still changes it"
    copied = (new_dir / "store" / "0" / "1.sst").stat()
    (store / "2.sst").unlink()
    (store / "3.sst").write_bytes(b"merged")
    (old_dir / "manifest").write_bytes(b"3")
    assert data_move.move(moves(old_dir, new_dir))
    assert {path.name: path.read_bytes() for path in new_dir.rglob("*") if path.is_file()} == {"1.sst": ROWS, "3.sst": b"merged", "manifest": b"3"}
    # The access time isn't compared, because this test's own read may change it.
    current = (new_dir / "store" / "0" / "1.sst").stat()
    assert (current.st_ino, current.st_ctime_ns) == (copied.st_ino, copied.st_ctime_ns), "an unchanged file must not be copied again"


def test_a_changed_file_with_the_same_name_is_copied_again(old_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """A daemon that dies before it records a file number uses the number again. The move must not bring back the former rows."""
    new_dir = tmp_path / "new"
    data_move.copy_ahead(moves(old_dir, new_dir))
    (old_dir / "store" / "0" / "1.sst").write_bytes(ROWS[::-1])
    # As if the clock had been set back.
    os.utime(old_dir / "store" / "0" / "1.sst", (1, 1))
    data_move.move(moves(old_dir, new_dir))
    assert (new_dir / "store" / "0" / "1.sst").read_bytes() == ROWS[::-1]


def test_the_target_of_a_symlink_is_left_alone(old_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """Removing a partial copy must not delete files on a disk that it links to."""
    (tmp_path / "disk").mkdir()
    (tmp_path / "disk" / "log").write_bytes(ROWS)
    (old_dir / "wal").symlink_to(tmp_path / "disk")
    new_dir = tmp_path / "new"
    new_dir.mkdir()
    (new_dir / "wal").symlink_to(tmp_path / "disk")
    (new_dir / data_move.FILLING).touch()
    data_move.move(moves(old_dir, new_dir))
    assert (new_dir / "wal" / "log").read_bytes() == ROWS == (tmp_path / "disk" / "log").read_bytes()
    assert not data_move.move(moves(old_dir, new_dir))


def test_a_partial_copy_is_replaced(old_dir: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """A killed run must not leave a node with missing files, or with leftovers of the partial copy."""
    new_dir = tmp_path / "new"
    (new_dir / "store").mkdir(parents=True)
    (new_dir / "store" / "half").write_bytes(ROWS[:7])
    (new_dir / data_move.FILLING).touch()
    data_move.refuse(moves(old_dir, new_dir))
    assert data_move.move(moves(old_dir, new_dir))
    assert not (new_dir / "store" / "half").exists() and (new_dir / "store" / "0" / "1.sst").read_bytes() == ROWS


def test_unsuitable_targets_are_refused_before_the_move(old_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    used_dir = tmp_path / "used"
    used_dir.mkdir()
    (used_dir / "of-somebody").write_text("x")
    with pytest.raises(MoveRefused, match="isn't empty"):
        data_move.refuse(moves(old_dir, used_dir))
    with pytest.raises(MoveRefused, match="overlap"):
        data_move.refuse(moves(old_dir, old_dir / "store/below"))
    with pytest.raises(MoveRefused, match="several directories"):
        data_move.refuse([*moves(old_dir, tmp_path / "new"), *moves(used_dir, tmp_path / "new")])
    monkeypatch.setattr("shutil.disk_usage", lambda _path: SimpleNamespace(free=9))
    with pytest.raises(MoveRefused, match="MiB free"):
        data_move.refuse(moves(old_dir, tmp_path / "new"))
    # A killed run has already copied everything, so the rerun needs no space for a second copy.
    data_move.move(moves(old_dir, tmp_path / "new"))
    data_move.refuse(moves(old_dir, tmp_path / "new"))


def test_a_copy_that_differs_is_not_used(old_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Simulates a disk that accepts writes but stores other data. The error is reported, and the next run copies again."""
    new_dir, run = tmp_path / "new", subprocess.run

    def run_and_corrupt_copy(command: list[str], **options: object) -> subprocess.CompletedProcess[str]:
        process = run(command, **options)  # type: ignore[call-overload]
        if command[0] == "cp":
            (new_dir / "manifest").write_bytes(b"x")
        return process  # type: ignore[no-any-return]

    monkeypatch.setattr(subprocess, "run", run_and_corrupt_copy)
    with pytest.raises(MoveRefused, match="differs"):
        data_move.move(moves(old_dir, new_dir))
    monkeypatch.setattr(subprocess, "run", run)
    assert data_move.move(moves(old_dir, new_dir)) and (new_dir / "manifest").read_bytes() == b"m"


def test_a_former_directory_still_in_use_is_not_offered_for_removal() -> None:
    """The operator must not be advised to remove a store that still contains the write-ahead log."""
    moves = [("/srv/a", "/srv/b"), ("/srv/old", "/srv/new")]
    assert data_move.unused(moves, ["/srv/b", "/srv/a/wal", "/srv/older"]) == ["/srv/old"]


def test_changing_the_owner_skips_a_directory_that_does_not_exist_yet(tmp_path: pathlib.Path) -> None:
    """Otherwise a move fails if the logs also get a new directory. This was seen on 2.1.0, with the node stopped."""
    assert not data_move.change_owner([str(tmp_path / "new logs"), str(tmp_path)], getpass.getuser())


def test_a_failed_final_sync_gets_a_clear_error(old_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The daemon is down, so the operator needs a message and not a traceback. Unsynced data must not count as moved."""
    failing_sync = tmp_path / "bin" / "sync"
    failing_sync.parent.mkdir()
    failing_sync.write_text("#!/bin/sh\necho 'sync: error syncing: Input/output error' >&2\nexit 1\n")
    failing_sync.chmod(0o755)
    monkeypatch.setenv("PATH", "%s:%s" % (failing_sync.parent, os.environ["PATH"]))
    with pytest.raises(MoveRefused, match="Input/output error"):
        data_move.move(moves(old_dir, tmp_path / "new"))
    monkeypatch.undo()
    assert data_move.move(moves(old_dir, tmp_path / "new")), "a second run completes the move"


def test_the_new_owner_gets_the_target_of_a_linked_directory(old_dir: pathlib.Path, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "link").symlink_to(old_dir)
    changed: list[str] = []
    monkeypatch.setattr("pwd.getpwnam", lambda _user: SimpleNamespace(pw_uid=-1, pw_gid=-1))
    monkeypatch.setattr(os, "lchown", lambda path, *_owner: changed.append(path))
    data_move.change_owner([str(tmp_path / "link")], "new")
    assert changed[0] == str(old_dir)


def test_files_of_other_programs_are_left_alone_in_both_directions(old_dir):
    foreign, target = old_dir / "orders.db", old_dir / "horaedb"
    foreign.write_text("orders")
    before = foreign.stat()
    data_move.refuse(moves(old_dir, target))
    data_move.move(moves(old_dir, target))
    (target / "manifest").write_bytes(b"newer")
    data_move.move(moves(target, old_dir))
    data_move.change_owner([str(old_dir)], "nobody")
    assert sorted(os.listdir(target)) == ["manifest", "store"] and (old_dir / "manifest").read_bytes() == b"newer"
    assert foreign.stat() == before and (old_dir / "store/0/1.sst").owner() == "nobody"


def test_a_restore_leaves_files_of_other_programs_alone(old_dir, tmp_path):
    (old_dir / "orders.db").write_text("old")
    archive, _size = data_copy.save([str(old_dir)], str(tmp_path / "copies"), "copy")
    (old_dir / "orders.db").write_text("new")
    replaced = data_copy.restore(archive, [str(old_dir)], getpass.getuser(), "now")
    assert (old_dir / "orders.db").read_text() == "new" and sorted(os.listdir(replaced)) == ["manifest", "store"]


def test_a_move_of_nested_directories_can_be_repeated(old_dir, tmp_path):
    (old_dir / "logs/wal").mkdir(parents=True)
    (old_dir / "logs/wal/seg_0").write_bytes(ROWS)
    both = [*moves(old_dir, tmp_path / "new"), *moves(old_dir / "logs", tmp_path / "new/logs")]
    data_move.move(both)
    data_move.refuse(both)
    assert not data_move.move(both) and (tmp_path / "new/logs/wal/seg_0").read_bytes() == ROWS
    (tmp_path / "new/orders.db").touch()
    with pytest.raises(MoveRefused, match="isn't empty"):
        data_move.refuse(both)
