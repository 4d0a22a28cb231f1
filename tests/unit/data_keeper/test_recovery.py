"""Each remedy of the recovery, on files of the real HoraeDB."""

import itertools
import os
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.manifest import NO_TABLE
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import HEADER, Record, UnknownFormat
from hypothesis import given
from hypothesis import strategies as st

from tests.support import captured_files
from tests.support.captured_files import FILES
from tests.unit.data_keeper.node import MANIFEST, SNAPSHOT, SST, WAL, new_node


def test_intact_files_stay_unchanged(node):
    node.release()
    assert node.recover() == [] and node.contents() == FILES


@pytest.mark.parametrize("name", [SST, SST + ".metadata", WAL, MANIFEST])
def test_a_deleted_file_returns(node, name):
    captured_files.write(node.path, dict.fromkeys(["wal/0/seg_1", "manifest/0/seg_1"], HEADER))
    node.link()
    before = node.contents()
    (node.path / name).unlink()
    assert node.recover() and node.contents() == before


@pytest.mark.parametrize("name", [SST.replace("5.sst", "1.sst"), "wal/0/seg_1"])
def test_compacted_files_and_later_segments_stay_away(node, name):
    (node.path / name).write_bytes(HEADER)
    node.link()
    (node.path / name).unlink()
    assert node.recover() == []


@pytest.mark.parametrize("content", [b"", b"\0", HEADER[:5], bytes(4096)])
def test_a_new_segment_gets_its_header(node, content):
    (node.path / "wal/0/seg_1").write_bytes(content)
    node.recover()
    assert (node.path / "wal/0/seg_1").read_bytes() == HEADER + content[len(HEADER) :]


@pytest.mark.parametrize("has_copy", [True, False])
@pytest.mark.parametrize("content", [b"", bytes(214), FILES[SNAPSHOT][:100]])
def test_a_torn_snapshot_is_discarded(node, content, has_copy):
    if has_copy:
        node.release()
    (node.path / SNAPSHOT).write_bytes(content)
    node.recover()
    assert node.contents().get(SNAPSHOT) == (FILES[SNAPSHOT] if has_copy else None)
    assert node.kept(SNAPSHOT + ".torn").read_bytes() == content


# The first record of the manifest creates a table, and ends at byte 145.
@given(st.integers(0, len(FILES[WAL])), st.integers(145, len(FILES[MANIFEST])), st.sampled_from([64, 4096]))
def test_no_skipped_sequence_number_is_used_again(wal_end, manifest_end, lost):
    with new_node() as node:
        for name, end in ((WAL, wal_end), (MANIFEST, manifest_end)):
            (node.path / name).write_bytes(FILES[name][:end] + bytes(lost) + FILES[name][end + lost :])
        before = node.records("wal") + node.records("manifest")
        node.recover()
        for table in node.tables().values():
            assert node.records("wal")[-1].sequence >= table.flushed and node.records("manifest")[-1].sequence >= table.snapshot_end
        assert [record for record in node.records("wal") + node.records("manifest") if record.table != NO_TABLE] == before
        assert node.recover() == []


def test_a_segment_with_a_lost_page_gets_no_further_records(node):
    with open(node.path / WAL, "r+b") as stream:
        stream.seek(1 << 20)
        stream.write(Record(1, 99, b"\0").encode())
    node.recover()
    assert node.records("wal")[-1].table == NO_TABLE


def test_a_remote_store_advances_the_logs_and_leaves_one_marker(node):
    node.folders = replace(node.folders, store="")
    for _ in range(3):
        node.recover()
        node.link()
    assert sorted(os.listdir(node.path / "manifest/0")) == ["seg_0", "seg_3"]
    assert node.records("manifest")[-1].sequence > 3_000_000


@pytest.mark.parametrize(
    "content", [b"\1HoraeDBWAL", b"\0Other", HEADER + b"\1", HEADER + Record(1, 99, b"\1\x1a\0").encode(), HEADER + Record(1, 99, b"\0\x32\0").encode()]
)
def test_an_unknown_format_is_left_alone(node, content):
    captured_files.write(node.path, {"manifest/0/seg_1": content, WAL: b"", SNAPSHOT: b""})
    before = node.contents()
    with pytest.raises(UnknownFormat):
        node.recover()
    assert node.contents() == before


def test_a_recovery_can_be_killed_at_any_step(monkeypatch):
    def kill_at(step, calls, function):
        def call(*arguments):
            if next(calls) == step:
                raise SystemExit
            return function(*arguments)

        return call

    results = []
    for step in itertools.count():
        with new_node() as node:
            node.release()
            captured_files.write(node.path, {WAL: HEADER, "manifest/0/seg_1": b"", SNAPSHOT: b""})
            for name in (SST, MANIFEST):
                (node.path / name).unlink()
            try:
                with monkeypatch.context() as patch:
                    calls = itertools.count()
                    for name in ("link", "unlink", "replace", "fsync"):
                        patch.setattr(os, name, kill_at(step, calls, getattr(os, name)))
                    node.recover()
            except SystemExit:
                node.recover()
                results.append(node.contents())
            else:
                assert step > 10 and results == [node.contents()] * step
                break


def test_the_blocked_log_of_a_moved_shard_is_left_alone(node):
    (node.path / WAL).unlink()
    (node.path / "wal/0").rmdir()
    (node.path / "wal/0").touch()
    assert node.recover() == []
