"""Tables that exist only in HoraeMeta or only on a data node."""

from __future__ import annotations

import json
import pathlib
import threading
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import table_agreement, table_numbers
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.table_agreement import TableAgreement, opened_before
from ansible_collections.horaedb.cluster.plugins.modules import lost_tables

from tests.unit.helpers.cluster_world import World, ok
from tests.unit.helpers.etcd_server import etcd

# As HoraeDB 2.1.0 writes them.
START_LINE = "HoraeDB server tries starting with config:Config { node: NodeInfo { addr: ... } }\n"
MISSING_TABLE_LINE = (
    "2026-12-22 00:18:07.491 ERRO [src/catalog/src/table_operator.rs:96] TableOperator failed to open a missing table, table_id:%d, "
    "schema_id:SchemaId(0), shard_id:%d\n"
)


def started_line() -> str:
    return datetime.now().strftime("%Y-%m-%d %H:%M:%S.000 INFO [src/server/src/server.rs:1] started\n")


class TableWorld(World):
    """Data node db1 has the shards 0, 3 and 6."""

    def __init__(self) -> None:
        super().__init__()
        # In milliseconds; half a minute before most processes in these tests start.
        self.created_at = int((time.time() - 30) * 1000)
        # By table id: milliseconds that the table is younger than the others.
        self.younger: dict[int, int] = {}
        self.listed = {0: {10: "kept"}, 3: {11: "dropped", 12: "also_kept"}, 6: {}}

    def answer_more(self, host: str, method: str, path: str, body: Any) -> Any:
        if path == "/api/v1/getShardTables":
            entries = {
                shard: [
                    {"ID": number, "Name": name, "CreatedAt": self.created_at + self.younger.get(number, 0), "PartitionInfo": {}}
                    for number, name in tables.items()
                ]
                for shard, tables in self.listed.items()
            }
            return ok({str(shard): {"Shard": {}, "Tables": tables} for shard, tables in entries.items()})
        return super().answer_more(host, method, path, body)

    def drop_metadata(self, body: Any) -> Any:
        self.listed = {shard: {number: name for number, name in tables.items() if name != body["table"]} for shard, tables in self.listed.items()}
        return ok("success")


@pytest.fixture
def tables() -> Iterator[TableWorld]:
    world = TableWorld()
    yield world
    world.stop()


def agreement(world: TableWorld, log: pathlib.Path) -> TableAgreement:
    return TableAgreement(world.topology, "db1", str(log), 2.0)


def test_only_the_table_that_blocks_its_shard_is_forgotten(tables: TableWorld, tmp_path: pathlib.Path) -> None:
    """A slow shard must not lose tables. Errors of an older process or a single failed attempt don't count, and a new table with the same name is kept."""
    log = tmp_path / "horaedb.log"
    tables.nodes["db1"].shards[3] = "Opening"
    log.write_text(START_LINE + 9 * MISSING_TABLE_LINE % (*9 * (12, 3),) + START_LINE + started_line() + MISSING_TABLE_LINE % (11, 3))
    assert agreement(tables, log).find_unopened(0).missing == ()
    with log.open("a") as stream:
        stream.write(MISSING_TABLE_LINE % (11, 3))
    report = agreement(tables, log).find_unopened(0)
    assert ([table.name for table in report.missing], report.mapped, report.listed) == (["dropped"], (0, 3, 6), 3)
    assert report.stuck and report.has_old_tables
    tables.listed[3] = {12: "also_kept", 13: "dropped"}
    agreement(tables, log).forget(report)
    assert tables.listed[3] == {12: "also_kept", 13: "dropped"}
    tables.listed[3][11] = tables.listed[3].pop(13)
    agreement(tables, log).forget(report)
    assert tables.listed == {0: {10: "kept"}, 3: {12: "also_kept"}, 6: {}}
    # If the run is killed before the node's restart, the next run has nothing to forget but still restarts the node.
    next_report = agreement(tables, log).find_unopened(0)
    assert (next_report.missing, next_report.stuck) == ((), True)


def test_a_newly_created_table_does_not_prove_the_disk_is_mounted(tables: TableWorld, tmp_path: pathlib.Path) -> None:
    """The tables of an unmounted disk must not be forgotten because a new table was created in its absence."""
    log = tmp_path / "horaedb.log"
    tables.nodes["db1"].shards[0] = tables.nodes["db1"].shards[3] = "Opening"
    started = (datetime.now() - timedelta(seconds=60)).strftime("%Y-%m-%d %H:%M:%S.000 INFO [src/server/src/server.rs:1] started\n")
    log.write_text(START_LINE + started + "".join(2 * MISSING_TABLE_LINE % (*2 * missing,) for missing in ((10, 0), (11, 3), (12, 3))))
    tables.listed[6] = {20: "made_since"}
    report = agreement(tables, log).find_unopened(0)
    assert len(report.missing) == 3 and not report.has_old_tables


@pytest.mark.parametrize("log_has_start", [True, False], ids=["node never restarted", "log rotated"])
@pytest.mark.parametrize(
    ("younger", "is_proof"),
    [({11: 1000, 12: 1000}, True), ({10: 1000}, False), ({10: 1000, 12: 2000}, False)],
    ids=["older than all missing tables", "younger", "between two missing tables"],
)
def test_a_table_that_is_older_than_the_missing_tables_proves_the_disk_is_mounted(
    tables: TableWorld, tmp_path: pathlib.Path, younger: dict[int, int], is_proof: bool, log_has_start: bool
) -> None:
    """A restore of the metadata doesn't ask for consent only because the node has been running longer than its tables exist."""
    log = tmp_path / "horaedb.log"
    tables.nodes["db1"].shards[3], tables.younger = "Opening", younger
    started = (datetime.now() - timedelta(seconds=60)).strftime("%Y-%m-%d %H:%M:%S.000 INFO [src/server/src/server.rs:1] started\n")
    log.write_text((START_LINE + started if log_has_start else "") + "".join(2 * MISSING_TABLE_LINE % (*2 * ids,) for ids in ((11, 3), (12, 3))))
    report = agreement(tables, log).find_unopened(0)
    assert (len(report.missing), report.has_old_tables) == (2, is_proof)


@pytest.mark.parametrize(("store", "consent", "forgotten"), [("Local", False, False), ("Local", True, True), ("S3", False, False), ("S3", True, True)])
def test_forgetting_tables_of_possibly_unavailable_storage_requires_consent(
    tables: TableWorld, tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str], store: str, consent: bool, forgotten: bool
) -> None:
    """repair.yml must not make HoraeMeta forget the tables of an unmounted disk or an unavailable bucket without the operator's consent."""
    log = tmp_path / "horaedb.log"
    # With a bucket, an older table that opened proves nothing.
    missing = ((10, 0), (11, 3), (12, 3)) if store == "Local" else ((11, 3),)
    for _table, shard in missing:
        tables.nodes["db1"].shards[shard] = "Opening"
    log.write_text(START_LINE + started_line() + "".join(2 * MISSING_TABLE_LINE % (*2 * ids,) for ids in missing))
    topology = tables.topology.to_dict()
    for node in topology["nodes"]:
        node["store"] = store
    options = {"topology": topology, "host": "db1", "state": "agreed", "log": str(log), "consent": consent}
    with patch_module_args(options), pytest.raises(SystemExit):
        lost_tables.main()
    result = json.loads(capsys.readouterr().out)
    assert bool(result.get("failed")) is not forgotten and ("dropped" in tables.listed[3].values()) is not forgotten
    assert forgotten or "-e horaedb_forget_tables=db1" in result["msg"]


def test_the_wait_for_missing_tables_outlasts_the_request_timeout(tables: TableWorld, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(table_agreement, "INTERVAL", 0.1)
    log = tmp_path / "horaedb.log"
    tables.nodes["db1"].shards[3] = "Opening"
    threading.Timer(1.5, lambda: log.write_text(START_LINE + 2 * MISSING_TABLE_LINE % (*2 * (11, 3),))).start()
    report = TableAgreement(tables.topology, "db1", str(log), 0.5).find_unopened(10)
    assert [table.name for table in report.missing] == ["dropped"]


def test_an_open_shard_has_no_missing_tables(tables: TableWorld, tmp_path: pathlib.Path) -> None:
    """Log entries from before the shard opened are outdated."""
    log = tmp_path / "horaedb.log"
    log.write_text(START_LINE + 5 * MISSING_TABLE_LINE % (*5 * (11, 3),))
    assert agreement(tables, log).find_unopened(0).missing == ()


def test_a_node_that_opened_shards_before_the_restore_is_detected(tmp_path: pathlib.Path) -> None:
    """A data node must not keep serving tables that HoraeMeta no longer has after its restore."""
    log = tmp_path / "horaedb.log"
    minute_ago = datetime.now() - timedelta(seconds=60)
    opened = minute_ago.strftime("%Y-%m-%d %H:%M:%S.123 INFO [src/catalog/src/table_operator.rs:103] Open shard finish, shard id:0, cost:5ms\n")
    # If the log is longer than the part that is read, the process counts as older.
    assert opened_before(str(log), minute_ago)
    log.write_text(START_LINE + opened)
    assert opened_before(str(log), datetime.now()) and not opened_before(str(log), minute_ago - timedelta(seconds=5))
    log.write_text(START_LINE + opened + START_LINE)
    assert not opened_before(str(log), datetime.now())


def test_table_ids_are_skipped_once_after_a_restore(world: World, tmp_path: pathlib.Path) -> None:
    """Otherwise a new table could get the ID and the rows of a table that the restored metadata doesn't contain."""
    with etcd(tmp_path) as port:
        world.real_etcd = "http://127.0.0.1:%d" % port
        client = Etcd(Place(world.real_etcd), Client(5))
        mark = tmp_path / "restored"
        key = "%s/%s/TableID" % (world.topology.members[0].root_path, world.topology.cluster)
        mark.touch()
        assert table_numbers.skip(world.topology, str(tmp_path), 5.0) and client.get(key) is None
        client.put(key, "40")
        mark.write_text("")
        assert [table_numbers.skip(world.topology, str(tmp_path), 5.0) for _attempt in range(2)] == [True, False]
        # The restore is unfinished until the data nodes have the same tables.
        assert table_numbers.unfinished(str(tmp_path))
        assert [table_numbers.end(str(tmp_path)) for _attempt in range(2)] == [True, False] and not mark.exists()
        counter = client.get(key)
        assert counter is not None and int(counter.value) == 40 + table_numbers.SKIPPED
