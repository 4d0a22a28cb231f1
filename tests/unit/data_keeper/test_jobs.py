"""The jobs that run beside HoraeDB, and the keeper's reports."""

import errno
import mmap
import os
import shutil
import time

import inotify
import kept_files
import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, manifest, protection
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import HEADER
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, data_move
from data_keeper import Job
from data_metrics import metrics_text
from log_sync import LogSync

from tests.support import captured_files
from tests.unit.data_keeper.node import MANIFEST, SNAPSHOT, SST, WAL


def fail(*_arguments):
    raise OSError(errno.EIO, "Input/output error")


def test_only_changed_segments_are_synced(node, monkeypatch):
    synced, sync = [], LogSync([node.folders.wal, node.folders.manifest])
    monkeypatch.setattr(os, "fdatasync", lambda descriptor: synced.append(os.readlink("/proc/self/fd/%d" % descriptor)))
    for name in (WAL, MANIFEST):
        os.utime(node.path / name, (0, 0))
    sync.run_once()
    with open(node.path / WAL, "r+b") as stream, mmap.mmap(stream.fileno(), 0) as mapped:
        mapped[-1] = 1
    sync.run_once()
    assert sorted(synced) == [str(node.path / name) for name in (MANIFEST, WAL, WAL)]


def test_new_and_replaced_files_get_links(node):
    node.link()
    (node.path / SST).unlink()
    names = [SST, "store/7/8/1.sst", "wal/3/seg_0"]
    captured_files.write(node.path, dict.fromkeys([*names, "store/7/8/notes.txt", "wal/incoming/3/seg_0"], b"new"))
    node.release()
    assert all(node.kept(name).samefile(node.path / name) for name in names)
    assert not node.kept("store/7/8/notes.txt").exists() and not node.kept("wal/incoming").exists()


def test_a_link_stays_until_the_manifest_is_synced(node, monkeypatch):
    node.link()
    (node.path / SST).unlink()
    with monkeypatch.context() as patch, pytest.raises(OSError):
        patch.setattr(os, "fdatasync", fail)
        node.release()
    assert node.kept(SST).exists()
    node.release()
    assert not node.kept(SST).exists()


def test_a_manifest_segment_stays_until_the_snapshots_are_copied(node):
    node.release()
    captured_files.write(node.path, {"manifest/0/seg_1": HEADER, SNAPSHOT: b""})
    (node.path / MANIFEST).unlink()
    node.release()
    assert node.kept(MANIFEST).exists()
    (node.path / SNAPSHOT).write_bytes(b"\x08\x63")
    node.release()
    assert not node.kept(MANIFEST).exists() and node.kept(SNAPSHOT).read_bytes() == b"\x08\x63"


def test_files_deleted_without_a_keeper_are_released(node):
    node.link()
    shutil.rmtree(node.path / "store/2")
    node.start_keeper()
    node.release()
    assert not node.kept("store/2").exists()


def test_a_failed_link_is_reported_and_repeated(node, monkeypatch):
    monkeypatch.setattr(kept_files, "RETRY", 0)
    with monkeypatch.context() as patch, pytest.raises(OSError):
        patch.setattr(os, "link", fail)
        node.link()
    node.link()
    assert node.kept(WAL).exists()


def test_a_move_only_copies_the_links_that_a_recovery_needs(node, tmp_path_factory):
    node.link()
    (node.path / SST).unlink()
    target = tmp_path_factory.mktemp("target")
    assert data_move.move([(str(node.path), str(target))])
    assert [path.name for path in target.glob("*/.kept/**/*") if path.is_file()] == ["5.sst"]


@pytest.mark.parametrize("is_held", [True, False])
def test_a_backup_has_no_kept_files(node, tmp_path_factory, is_held):
    node.release()
    paths = [str(node.path)]
    archive, _size = data_copy.save(paths, str(tmp_path_factory.mktemp("copies")), "copy", is_held and data_copy.hold(paths))
    assert {name for name in data_copy.list_entries(archive) if not name.endswith("/")} == {str(node.path / name) for name in captured_files.FILES}


def test_an_old_or_missing_report_is_a_problem(tmp_path, monkeypatch):
    path, later = str(tmp_path / "report.json"), time.monotonic() + 60
    protection.write_report("", path)
    assert protection.read_problem(path) == "" != protection.read_problem(str(tmp_path / "gone/report.json"))
    monkeypatch.setattr(time, "monotonic", lambda: later)
    assert protection.read_problem(path)


def test_the_metrics_keep_a_name_as_text():
    assert metrics_text("", [{"name": 'a"\n', "missing": 2}]).endswith('missing_files{table="a\\"\\n"} 2\n')
    assert ["\nhoraedb_data_keeper_protected 1" in metrics_text(*state) for state in (("", []), ("it hangs", []), ("", None))] == [True, False, False]


def test_a_second_write_within_one_tick_is_synced(node, monkeypatch):
    synced, sync, now = [], LogSync([node.folders.wal]), (node.path / WAL).stat().st_mtime
    monkeypatch.setattr(os, "fdatasync", synced.append)
    monkeypatch.setattr(time, "time", lambda: now)
    sync.run_once()
    sync.run_once()
    assert len(synced) == 2


def test_a_file_that_returns_keeps_its_link(node):
    node.link()
    (node.path / SST).unlink()
    node.link()
    os.link(node.kept(SST), node.path / SST)
    node.release()
    assert node.kept(SST).exists()


def test_dropped_events_are_an_error(tmp_path, monkeypatch):
    watcher = inotify.Inotify()
    watcher.watch(str(tmp_path))
    (tmp_path / "1.sst").touch()
    with monkeypatch.context() as patch, pytest.raises(OSError, match="too many files"):
        patch.setattr(os, "read", lambda *_arguments: inotify.EVENT.pack(-1, inotify.OVERFLOW, 0, 0))
        list(watcher.changes(5))


def test_a_job_without_progress_is_a_problem(monkeypatch):
    monkeypatch.setattr(Job, "start", lambda _self: None)
    assert [bool(Job("sync", fail, 1, max_age).problem) for max_age in (60, -1)] == [False, True]


def test_files_that_compactions_delete_during_the_check_are_no_damage(node, monkeypatch):
    readings = iter([manifest.Table(7, "cpu", shard=0, files={number})] for number in (1, 2))
    monkeypatch.setattr(manifest, "read_tables", lambda _folders: next(readings))
    assert damage.damaged_tables(node.folders) == []
