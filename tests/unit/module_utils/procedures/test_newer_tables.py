"""The tables that a restore of the metadata loses."""

from __future__ import annotations

import gzip
from types import SimpleNamespace

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.newer_tables import list_newer_tables, read_logged_tables

SHARD = "ShardInfo { id: 0, role: Leader, version: 1, status: Init }"
TABLE = 'TableInfo { id: %d, name: "%s", schema_id: 0, schema_name: "public", partition_info: None }'


def opened(second, *tables):
    data = "ShardData { shard_info: %s, tables: [%s] }" % (SHARD, ", ".join(TABLE % table for table in tables))
    return "2026-01-01 00:00:%02d.000 INFO [a.rs:1] Insert shard to shard_set, id:0, shard:Shard { data: RwLock { data: %s } }\n" % (second, data)


def changed(verb, *table):
    text = "ShardOperator %s table sequentially begin, shard_id:0, table:%s, shard_info:%s, table_info:%s" % (verb, table[1], SHARD, TABLE % table)
    return "2026-01-01 00:00:30.000 INFO [a.rs:1] %s\n" % text


def messages(folder, logs, *saved):
    shards = []
    for number, text in enumerate(logs):
        log = folder / ("db%d.log" % number)
        log.write_text(text)
        shards.append(read_logged_tables(SimpleNamespace(horaedb=SimpleNamespace(log=str(log))))["shards"])
    (folder / "source").write_bytes(b"".join(b"/schema/0/table/%020d\x10\x05%s" % (number, name.encode()) + bytes(100) for number, name in saved))
    context = SimpleNamespace(topology=SimpleNamespace(shard_total=1), messages=[])
    list_newer_tables(context, str(folder / "source"), shards)
    return " ".join(context.messages)


def test_only_existing_tables_that_the_source_lacks_are_listed(tmp_path):
    log = opened(1, (9, "lost_earlier")) + opened(2, (1, "kept"), (2, "again"), (3, "opened"))
    log += changed("drop", 2, "again") + changed("create", 4, "again") + changed("create", 5, "brief") + changed("drop", 5, "brief")
    assert messages(tmp_path, [log], (1, "kept"), (2, "again"), (3, "other_cluster")).endswith("lost: again, opened.")


def test_a_moved_shard_has_the_tables_of_its_last_data_node(tmp_path):
    assert messages(tmp_path, [opened(2, (2, "new")), opened(1, (1, "dropped"))]).endswith("lost: new.")


def test_rotated_logs_are_read_and_damaged_ones_skipped(tmp_path):
    (tmp_path / "db0.log.2.gz").write_bytes(gzip.compress(opened(1, (1, "old")).encode()))
    (tmp_path / "db0.log.3.gz").write_bytes(b"damaged")
    assert messages(tmp_path, [changed("create", 2, "new")]).endswith("lost: new, old.")


def test_a_log_without_the_opening_of_a_shard_is_reported_as_incomplete(tmp_path):
    assert "don't list all tables of the shards 0" in messages(tmp_path, [changed("create", 1, "kept")], (1, "kept"))
    assert messages(tmp_path, [opened(1, (1, "kept"))], (1, "kept")) == "The source has all tables that the data nodes have logged."
