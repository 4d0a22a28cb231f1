from __future__ import annotations

import pathlib
import threading
import time
from typing import Dict, List

import pytest
from horaedb.shards import ShardSet
from horaedb.store import LocalStore
from horaedb.table import Column, Schema, Table, TableError, sst_path
from horaedb.wal import LocalWal

COLUMNS = (Column("name", "string", tag=True), Column("value", "double", nullable=False), Column("t", "timestamp"))
NO_TTL = (("enable_ttl", "false"),)
SCHEMA = Schema(COLUMNS, "t", ("tsid", "t"), NO_TTL)
NAMES = ["t", "name", "value"]


def make(root: pathlib.Path) -> Table:
    return Table.create(0, 5, "demo", SCHEMA, LocalWal(str(root)), LocalStore(str(root)))


def reopen(root: pathlib.Path) -> List[Dict[str, object]]:
    return Table.open(0, 5, LocalWal(str(root)), LocalStore(str(root))).rows()


def test_a_row_with_the_same_primary_key_is_overwritten(tmp_path: pathlib.Path) -> None:
    table = make(tmp_path)
    table.insert(NAMES, [(1, "a", 1)])
    table.insert(NAMES, [(1, "a", 9)])
    table.insert(NAMES, [(1, "b", 2)])
    assert sorted(str(row["value"]) for row in table.rows()) == ["2.0", "9.0"]


def test_replay_ignores_a_wal_record_truncated_by_a_crash(tmp_path: pathlib.Path) -> None:
    make(tmp_path).insert(NAMES, [(1, "a", 1)])
    log = tmp_path / "wal" / "0" / "5.log"
    log.write_text(log.read_text() + '[{"t": 2, "na')
    assert len(reopen(tmp_path)) == 1


def test_a_reopened_table_has_both_flushed_and_unflushed_rows(tmp_path: pathlib.Path) -> None:
    table = make(tmp_path)
    table.insert(NAMES, [(1, "a", 1)])
    table.flush()
    assert (tmp_path / "wal" / "0" / "5.log").read_text() == ""
    table.insert(NAMES, [(2, "a", 2)])
    assert [row["value"] for row in reopen(tmp_path)] == [1.0, 2.0]


@pytest.mark.parametrize(("names", "row"), [(["t", "nope", "value"], (1, "a", 1)), (["t", "name"], (1, "a"))])
def test_rows_with_unknown_or_missing_columns_are_rejected(tmp_path: pathlib.Path, names: List[str], row: tuple[object, ...]) -> None:
    with pytest.raises(TableError):
        make(tmp_path).insert(names, [row])


def test_a_shard_that_returns_to_the_same_process_lacks_unflushed_rows(tmp_path: pathlib.Path) -> None:
    """After a move under load, the real daemon also has only the flushed rows."""
    wal, store = LocalWal(str(tmp_path)), LocalStore(str(tmp_path))
    first, second = ShardSet(wal, store), ShardSet(wal, store)
    first.open(0, 0, [])
    first.create_table(0, 1, 5, "demo", SCHEMA.to_json())
    for owner, other, value in ((first, second, 1), (second, first, 2)):
        table = owner.table("demo")
        assert table is not None
        table.insert(NAMES, [(value, "a", value)])
        closing = threading.Thread(target=owner.close, args=(0,))
        closing.start()
        deadline = time.monotonic() + 10
        while store.get(sst_path(5, value)) is None and time.monotonic() < deadline:
            time.sleep(0.01)
        # The table has been flushed and still accepts rows until it is closed.
        table.insert(NAMES, [(value + 10, "a", value + 10)])
        closing.join()
        other.open(0, 1, [(5, "demo")])
    returned_table = first.table("demo")
    assert returned_table is not None and {row["value"] for row in returned_table.rows()} == {1.0, 2.0, 11.0}
