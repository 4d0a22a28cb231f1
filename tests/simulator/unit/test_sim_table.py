from __future__ import annotations

import pathlib
import threading
import time

from horaedb.shards import ShardSet
from horaedb.store import LocalStore
from horaedb.table import Column, Schema, sst_path
from horaedb.wal import LocalWal

COLUMNS = (Column("name", "string", tag=True), Column("value", "double", nullable=False), Column("t", "timestamp"))
NO_TTL = (("enable_ttl", "false"),)
SCHEMA = Schema(COLUMNS, "t", ("tsid", "t"), NO_TTL)
NAMES = ["t", "name", "value"]


def test_a_shard_that_returns_to_the_same_process_lacks_unflushed_rows(tmp_path: pathlib.Path) -> None:
    """After a move under load, the real daemon also has only the flushed rows."""
    wal, store = LocalWal(str(tmp_path)), LocalStore(str(tmp_path))
    wal.is_remote = True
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
