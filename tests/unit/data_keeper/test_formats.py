"""The reader and the writer of HoraeDB's files, and the search for damaged tables."""

import itertools
import shutil

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import HEADER, Record
from hypothesis import given
from hypothesis import strategies as st

from tests.support.captured_files import FILES
from tests.unit.data_keeper.node import MANIFEST, SNAPSHOT, SST, WAL, new_node

numbers = st.integers(0, 2**64 - 1)


@pytest.mark.parametrize("name", [WAL, MANIFEST])
def test_the_writer_reproduces_real_segments(node, name):
    encoded = b"".join(record.encode() for record in segment.records(str(node.path / name)))
    assert (HEADER + encoded).rstrip(b"\0") == FILES[name].rstrip(b"\0")


@given(st.lists(st.builds(Record, numbers, numbers, st.binary(min_size=1))), st.data())
def test_the_reader_ends_at_the_first_damaged_record(records, data):
    content = HEADER + b"".join(record.encode() for record in records)
    start, length = data.draw(st.integers(len(HEADER), len(content))), data.draw(st.integers(0, 100))
    damaged = content[:start] + (bytes(length) + content[start + length :] if length else b"")
    ends = list(itertools.accumulate((record.size for record in records), initial=len(HEADER)))[1:]
    with new_node() as node:
        (node.path / WAL).write_bytes(damaged)
        assert node.records("wal") == [record for record, end in zip(records, ends) if damaged[:end] == content[:end]]


def test_the_log_and_the_snapshots_list_the_same_files(node):
    with_snapshots = {name: (table.files, table.flushed) for name, table in node.tables().items()}
    shutil.rmtree(node.path / "store/manifest")
    assert {name: (table.files, table.flushed) for name, table in node.tables().items()} == with_snapshots
    assert with_snapshots["cpu"][0] == {5, 6} and "gone" not in with_snapshots


def test_no_part_of_a_snapshot_passes_for_a_table():
    content = FILES[SNAPSHOT]
    names = [getattr(manifest.decode_snapshot(content[:length]), "name", "") for length in range(len(content) + 1)]
    assert names == [""] * len(content) + ["cpu"]
    assert manifest.decode_snapshot(bytes(len(content))) is None


@pytest.mark.parametrize("name", [SST, SST + ".metadata"])
def test_a_missing_file_damages_its_table(node, name):
    shutil.rmtree(node.path / "store/2/2199023255554")  # the dropped table
    assert damage.damaged_tables(node.folders) == []
    (node.path / name).unlink()
    assert damage.damaged_tables(node.folders) == [{"name": "cpu", "shard": 0, "missing": 1, "example": str(node.path / name)}]


def test_a_compaction_during_the_check_is_no_damage(node, monkeypatch):
    before, after = node.tables(), node.tables()
    before["cpu"].files.add(1)
    readings = iter([before, after])
    monkeypatch.setattr(manifest, "read_tables", lambda _folders: next(readings).values())
    assert damage.damaged_tables(node.folders) == []


def test_a_snapshot_whose_shard_has_left_is_no_damage(node):
    shutil.rmtree(node.path / "manifest/0")
    (node.path / SST).unlink()
    assert damage.damaged_tables(node.folders) == []
