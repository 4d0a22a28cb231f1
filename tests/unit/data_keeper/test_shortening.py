"""Short logs and live copies have every record that a replay needs. The files come from the real HoraeDB."""

import os
import shutil

import data_keeper
import pytest
import shortening
import wal_limit
from ansible_collections.horaedb.cluster.plugins.module_utils.api.metadata import encode_field
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, live_copy, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders, segments_below
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import HEADER, Record
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.data_keeper.node import MANIFEST, SNAPSHOT, SST, WAL, new_node

CPU = 2199023255553


def append(node, log, table, value=b"rows"):
    record = Record(table, node.records(log)[-1].sequence + 1, value)
    with open(segments_below(str(node.path / log))[-1], "r+b") as stream:
        stream.seek(len(HEADER) + sum(earlier.size for earlier in segment.records(stream.name)))
        stream.write(record.encode())
    return record


def edit(node, content):
    append(node, "manifest", CPU, b"\0" + encode_field(manifest.EDIT_FILES, content))


def flush(node):
    edit(node, encode_field(3, node.records("wal")[-1].sequence))


def rows(node, table=CPU):
    return [record for record in node.records("wal") if record.table == table]


@given(st.lists(st.sampled_from(["write", "write", "flush", "excerpt", "restart", "segment"]), max_size=14))
def test_only_flushed_rows_go(steps):
    with new_node() as node:
        flush(node)
        unflushed = []
        for number, step in enumerate([*steps, "excerpt", "restart"], 1):
            before = node.tables(), node.records("wal")[-1].sequence, node.records("manifest")[-1].sequence
            if step == "write":
                unflushed.append(append(node, "wal", CPU))
            elif step == "flush":
                flush(node)
                unflushed = []
            elif step == "segment":
                (node.path / ("wal/0/seg_%d" % number)).write_bytes(HEADER)
            else:
                shortening.write_excerpts(node.folders) if step == "excerpt" else data_keeper.shorten(node.folders, False)
                assert (node.tables(), node.records("wal")[-1].sequence, node.records("manifest")[-1].sequence) == before
        assert rows(node) == unflushed


@pytest.mark.parametrize("doubt", ["missing file", "no manifest", "another shard"])
def test_records_stay_in_doubt(node, doubt):
    flush(node)
    before = rows(node)
    if doubt == "another shard":
        (node.path / "manifest/0").rename(node.path / "manifest/1")
    for name in {"missing file": [SST], "no manifest": [MANIFEST, SNAPSHOT]}.get(doubt, ()):
        (node.path / name).unlink()
    data_keeper.shorten(node.folders, True)
    assert before and rows(node) == before


def test_the_rows_of_a_dropped_table_go(node):
    append(node, "wal", CPU)
    append(node, "manifest", CPU, b"\0" + encode_field(manifest.DROP_TABLE, encode_field(2, CPU)))
    data_keeper.shorten(node.folders, True)
    assert not rows(node)


@pytest.mark.parametrize("change", ["truncated excerpt", "restored segment"])
def test_an_excerpt_without_its_seal_is_ignored(node, change):
    shortening.write_excerpts(node.folders)
    before, path = node.records("wal"), node.kept(WAL + ".excerpt")
    if change == "truncated excerpt":
        path.write_bytes(path.read_bytes()[:-1])
    else:
        os.replace(shutil.copy(node.path / WAL, node.path / "copy"), node.path / WAL)
    data_keeper.shorten(node.folders, False)
    assert node.records("wal") == before


def test_the_proof_is_synced_before_the_excerpt(node, monkeypatch):
    synced = []
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.append(os.readlink("/proc/self/fd/%d" % descriptor)))
    shortening.write_excerpts(node.folders)
    earlier = synced[: synced.index(str(node.kept("wal/0/.new-seg_0.excerpt")))]
    assert {str(node.path / name) for name in (MANIFEST, SNAPSHOT, WAL)} <= set(earlier)


def test_a_snapshot_may_tear_after_its_records_are_gone(node):
    tables, count = node.tables(), len(node.records("manifest"))
    data_keeper.shorten(node.folders, True)
    (node.path / SNAPSHOT).write_bytes(b"")
    node.recover()
    assert node.tables() == tables and len(node.records("manifest")) < count


def test_a_failure_does_not_prevent_the_start(node):
    (node.path / "wal/0/.new-seg_0").mkdir()
    before = node.records("wal")
    data_keeper.shorten(node.folders, True)
    assert node.records("wal") == before


def test_flushes_and_the_release_of_originals_wait_for_the_shard(node, monkeypatch):
    shards, flushes, original = {0: "Opening"}, [], (node.path / WAL).read_bytes()
    answer = type("Answer", (), {"json": lambda: {"failed": ["cpu"]}})
    monkeypatch.setattr(wal_limit.HoraeDB, "shards", lambda _api: shards)
    monkeypatch.setattr(wal_limit.HoraeDB, "flush", lambda _api: flushes.append(1) or answer)
    data_keeper.shorten(node.folders, True)
    limit = wal_limit.WalLimit(node.folders, "http://127.0.0.1:1", 1, ["true"])
    limit.run_once()
    assert not flushes and node.kept(WAL + ".original").read_bytes() == original
    shards[0] = "Ready"
    limit.run_once()
    limit.run_once()
    assert len(flushes) == 1 and "cpu" in limit.problem and not node.kept(WAL + ".original").exists()


@pytest.fixture
def target(tmp_path_factory):
    return Folders.below(*[str(tmp_path_factory.mktemp("copy"))] * 2)


def test_a_copy_follows_a_flush_and_a_compaction(node, target, monkeypatch):
    link_rows = live_copy._link_rows

    def compact_first(*arguments):
        if (node.path / SST).exists():
            append(node, "wal", CPU)
            flush(node)
            edit(node, encode_field(4, encode_field(2, 77)) + encode_field(5, encode_field(2, 5)))
            for suffix in ("", ".metadata"):
                (node.path / (SST + suffix)).rename(node.path / (SST.replace("5.sst", "77.sst") + suffix))
        link_rows(*arguments)

    monkeypatch.setattr(live_copy, "_link_rows", compact_first)
    assert live_copy.copy_shard(node.folders, target, 0, {CPU: 2, 404: 2}) == live_copy.Copied({404}, set())
    [table] = [table for table in manifest.read_tables(target) if table.id == CPU]
    assert 77 in table.files and not table.missing_files(target.store)
    assert max(record.sequence for path in segments_below(target.wal) for record in segment.records(path)) >= table.flushed


def test_a_copy_follows_the_replacement_of_a_segment(node, target, monkeypatch):
    shortening.write_excerpts(node.folders)
    record, read, restarts = append(node, "wal", CPU), live_copy.excerpt.Reading.__iter__, [1]

    def restart_first(reading):
        if restarts and restarts.pop():
            data_keeper.shorten(node.folders, False)
        return read(reading)

    monkeypatch.setattr(live_copy.excerpt.Reading, "__iter__", restart_first)
    live_copy.copy_shard(node.folders, target, 0, {CPU: 2})
    assert record in segment.records(target.wal + "/0/seg_0")


def test_a_copy_names_damage_and_refuses_an_empty_disk(node, target):
    (node.path / SST).unlink()
    assert live_copy.copy_shard(node.folders, target, 0, {CPU: 2}).damaged == {CPU}
    for shard, table in ((1, CPU), (0, 404)):
        with pytest.raises(live_copy.CopyFailed):
            live_copy.copy_shard(node.folders, target, shard, {table: 2})


def test_a_table_that_is_not_restored_does_not_look_damaged(node):
    (node.path / SST).unlink()
    live_copy.drop_other_tables(node.folders, 0, {CPU})
    assert damage.damaged_tables(node.folders)
    live_copy.drop_other_tables(node.folders, 0, ())
    assert not damage.damaged_tables(node.folders)


@pytest.mark.parametrize("has_files", [True, False])
def test_a_moved_wal_loses_only_the_rows_in_its_snapshot(node, has_files):
    snapshot, before = manifest.decode_snapshot((node.path / SNAPSHOT).read_bytes()), node.records("wal")
    for path in ((node.path / SST).with_name(name) for name in snapshot.file_names):
        path.touch() if has_files else path.unlink(missing_ok=True)
    live_copy.drop_flushed_rows(node.folders, 0, {CPU: 2})
    flushed = {record for record in before if record.table == CPU and record.sequence <= snapshot.flushed}
    assert flushed and set(before) - set(node.records("wal")) == (flushed if has_files else set())
