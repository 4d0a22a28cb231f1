"""The plan of a recovery, its refusals, and HoraeMeta's tables in a real etcd. The scenarios `recovery` and `backup` run the rest."""

import getpass
import json
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd_snapshot, metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.api.metadata import encode_field
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import recovery_plan, restic, save
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed, Repository, Snapshot
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import ShardCopy
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import plan_recovery, recover
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment, Recovery
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import Catalog, StoredCatalog, Table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import etcd_file
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import backup_rules

from tests.support import captured_files
from tests.unit.helpers import etcd_server

DEAD = "127.0.0.1:1"
SCHEMAS = {"schema/info/%020d" % 0: "00"}


def table(number, name, is_partitioned=False):
    return Table.decode((encode_field(1, number) + encode_field(2, name.encode()) + encode_field(6, b"x" * is_partitioned)).hex())


def catalog_of(*shards):
    tables = {entry.id: entry for shard in shards for entry in shard}
    return Catalog(SCHEMAS, tables, {number: [entry.id for entry in shard if not entry.is_partitioned] for number, shard in enumerate(shards)})


def copy_of(shard, tables):
    return ShardCopy(shard, 2, at="2026-01-01T00:00:00Z", records=[entry.record for entry in tables])


A, B, LATER_A, PARTED, PART0, PART1 = table(0, "a"), table(1, "b"), table(2, "a"), table(3, "p", True), table(4, "__p_0"), table(5, "__p_1")


@pytest.mark.parametrize(
    ("current", "saved", "rewound", "restored", "deleted"),
    [
        pytest.param([[A, B], []], [[A]], [], [[A]], [B], id="created since"),
        pytest.param([[A], []], [[A, B]], [], [[A]], [], id="dropped since"),
        pytest.param([[A], []], [[A, B]], [0], [[A, B]], [], id="dropped by mistake"),
        pytest.param([[LATER_A], []], [[A]], [], [[]], [LATER_A], id="created again"),
        pytest.param([[], [LATER_A]], [[A]], [0], [[]], [], id="created again on another shard"),
        pytest.param([[], []], [[LATER_A], [A]], [0, 1], [[LATER_A], []], [], id="created again between two backups"),
        pytest.param([[PART0, PARTED], [PART1]], [[]], [], [[]], [PART0], id="one part"),
        pytest.param([[PART0, PARTED], []], [[]], [], [[]], [PART0, PARTED], id="last part"),
    ],
)
def test_tables(current, saved, rewound, restored, deleted):
    copies = recovery_plan.with_tables([copy_of(*entry) for entry in enumerate(saved)], catalog_of(*current), rewound)
    assert [copy.tables for copy in copies] == restored and recovery_plan.deleted_tables(copies, catalog_of(*current)) == deleted


@pytest.fixture
def site(world, monkeypatch):
    """Shard 0 was on a dead node."""
    topology = replace(world.topology, shard_total=2)
    record = Assignment(topology.cluster, "static", {0: DEAD, 1: topology.nodes[0].name}, (DEAD, topology.nodes[0].name))
    snapshots = [Snapshot("2026-01-0%dT00:00:00Z" % day, 0, "day%d" % day, "shard-0", []) for day in (1, 2, 3)]
    site = SimpleNamespace(topology=topology, record=record, catalog=catalog_of([A], [B]), copy=copy_of(0, [A]), snapshots=snapshots, hosts=topology.hosts)
    monkeypatch.setattr(assignment, "read", lambda *_arguments: site.record)
    for module in (plan_recovery, save):
        monkeypatch.setattr(module, "StoredCatalog", lambda _topology: SimpleNamespace(read=lambda: site.catalog))
    monkeypatch.setattr(Repository, "snapshots", lambda _self: site.snapshots)
    monkeypatch.setattr(Repository, "read", lambda *_arguments: site.copy.to_json())
    return site


def plan(site, consent="defaultCluster", snapshot=(), **inputs):
    context = Context(site.topology, "db1", None, play_hosts=site.hosts, restic_environment=json.dumps({"RESTIC_REPOSITORY": "/r"}))
    return list(map(ShardCopy.from_json, plan_recovery.plan_recovery(context, inputs, consent, [], {}, snapshot)["copies"]))


def test_the_last_copy_before_the_time_goes_to_the_emptiest_node(site):
    assert [(copy.place, copy.target) for copy in plan(site) + plan(site, time="2026-01-03T00:59+01:00", moves="0:db1")] == [("day3", "db2"), ("day2", "db1")]


@pytest.mark.parametrize(
    ("inputs", "change", "kind"),
    [
        ({"consent": "true"}, None, "consent"),
        ({"time": "2026-01-02T10:00"}, None, "time"),
        ({"time": "2026-01-02T10:00Z", "source": "nothing"}, None, "time"),
        ({"time": "2025-01-02T10:00Z"}, None, "none"),
        ({"shards": "1"}, None, "none"),
        ({"shards": "2"}, None, "shards"),
        ({"source": "backups"}, None, "source"),
        ({"snapshot": ["{}"]}, None, "source"),
        ({"source": "disk", "moves": "0:db1"}, None, "source"),
        ({"source": "disk"}, None, "none"),
        ({"source": "/nowhere"}, None, "none"),
        ({"source": "/nowhere"}, lambda _site: {"record": None, "catalog": catalog_of()}, "snapshot"),
        ({}, lambda _site: {"record": None}, "record"),
        ({}, lambda _site: {"hosts": ["db1"]}, "limit"),
        ({}, lambda site: {"copy": replace(site.copy, shard_total=8)}, "shard_total"),
        ({}, lambda site: {"copy": replace(site.copy, format=2)}, "format"),
        ({"shards": "0"}, lambda _site: {"copy": copy_of(0, [table(B.id, "other")])}, "foreign"),
        ({}, lambda site: {"topology": replace(site.topology, topology_type="dynamic")}, "remote"),
        ({"time": "2026-01-02T10:00Z"}, lambda site: {"record": replace(site.record, shards={0: site.record.shards[1]})}, "nothing_lost"),
        ({}, lambda site: {"record": replace(site.record, shards={0: "127.0.0.1:%d" % site.topology.nodes[0].http_port})}, "alive"),
    ],
)
def test_refusals(site, inputs, change, kind):
    vars(site).update(change(site) if change else {})
    with pytest.raises(BackupFailed) as refusal:
        plan(site, **inputs)
    assert refusal.value.kind == "backup." + kind


@pytest.mark.parametrize("is_placed", [False, True])
def test_a_repeated_request_keeps_placed_shards(site, is_placed):
    recovery = Recovery(recovery_plan.Request(shards="0").key, [0], is_placed)
    site.record = Assignment.from_json(replace(site.record, shards=dict.fromkeys((0, 1), site.record.shards[1]), recovery=recovery).to_json())
    assert len(plan(site, consent="", shards="0")) == (not is_placed)


def test_an_archive_of_another_cluster_is_refused(tmp_path):
    folders = Folders.below(*[str(captured_files.write(tmp_path))] * 2)
    assert recover._absent_tables(folders, copy_of(0, [table(2199023255553, "cpu"), B, PARTED])) == {B.id}
    with pytest.raises(BackupFailed):
        recover._absent_tables(folders, copy_of(0, [table(2199023255553, "other")]))


@pytest.fixture
def node(site, tmp_path):
    captured_files.write(tmp_path, {"current/horaedb.toml": b'data_dir = "%s/"\n' % bytes(tmp_path)})
    return replace(site.topology.nodes[0], store_dir=str(tmp_path), wal_dir=str(tmp_path), user=getpass.getuser(), directories={"horaedb_install_dir": tmp_path})


@pytest.mark.parametrize(("change", "kind"), [({"wal_dir": "/former"}, "backup.moved"), ({}, "backup.files")])
def test_a_former_or_empty_directory_is_not_saved(site, node, tmp_path, change, kind):
    with pytest.raises(BackupFailed) as refusal:
        save.save_rows(site.topology, replace(node, **change), None)
    assert refusal.value.kind == kind and not (tmp_path / "store").exists()


@pytest.mark.parametrize(("change", "saves"), [({}, 1), ({"shards": {1: DEAD}}, 0), ({"recovery": Recovery("", [1])}, 0)])
def test_a_shard_that_leaves_during_its_copy_is_not_saved(site, monkeypatch, node, change, saves):
    def copy(*_arguments):
        site.record = replace(site.record, **change)
        return copy_of(1, [B])

    saved = []
    monkeypatch.setattr(save, "_copy", copy)
    monkeypatch.setattr(save.data_backups, "write", lambda *_arguments: None)
    save.save_rows(site.topology, node, SimpleNamespace(save=lambda *arguments: saved.append(arguments) or 0))
    assert len(saved) == saves


def test_remote_storage_is_reported(site):
    assert "Only the metadata" in save.save_rows(site.topology, replace(site.topology.nodes[0], store="S3"), None)


@pytest.mark.parametrize(("script", "kind"), [("echo wrong password $RESTIC_PASSWORD >&2; exit 1", "password"), ("exec sleep 60", "unreachable")])
def test_restic_fails_in_time_and_without_secrets(monkeypatch, tmp_path, script, kind):
    monkeypatch.setattr(restic, "FOLDER", str(tmp_path))
    (tmp_path / "restic").write_text("#!/bin/sh\n" + script)
    (tmp_path / "restic").chmod(0o700)
    with pytest.raises(BackupFailed) as failure:
        Repository({"RESTIC_REPOSITORY": "rest:https://me:hidden@192.0.2.1", "RESTIC_PASSWORD": "hidden-too"}).run("snapshots", limit=1)
    assert failure.value.kind == "backup." + kind and "hidden" not in str(failure.value)


def test_written_tables_are_read_from_etcd_and_from_its_snapshot(tmp_path):
    with etcd_server.etcd(tmp_path) as port:
        topology = etcd_server.topology(port)
        etcd, prefix = Etcd(topology.members[0].etcd, Client(60)), metadata.cluster_prefix(topology.root_path, 0)
        etcd.put(metadata.cluster_key(topology.root_path, 0), encode_field(2, topology.cluster.encode()).decode())
        etcd.put(prefix + "shard_view/%020d/latest_version" % 0, "%020d" % 7)
        stored, tables = StoredCatalog(topology), [A, *(table(number, "t%d" % number) for number in range(100, 200))]
        assert all(map(stored.add, [*tables, A, B])) and not stored.add(LATER_A)
        stored.delete(B)
        stored.delete(LATER_A)
        stored.set_tables(0, tables)
        stored.replace_schemas(SCHEMAS)
        stored.reserve_ids(199)
        assert not stored.add(LATER_A) and int(etcd.get("%s/%s/TableID" % (topology.root_path, topology.cluster)).value) > 199
        etcd_snapshot.save(etcd.url, str(tmp_path), "snapshot")
        assert stored.read() == Catalog.parse(etcd_file.read_keys((tmp_path / "snapshot").read_bytes()), prefix) == catalog_of(tables)


@pytest.mark.parametrize(
    ("values", "count"),
    [({}, 0), ({"repository": ""}, 0), ({"repository": None}, 1), ({"repository": "backups"}, 1), ({"password": ""}, 1), ({"restic": "/nowhere"}, 1)],
)
def test_wrong_variables(world, values, count):
    variables = backup_rules.VARIABLES | {"horaedb_backup_" + name: value for name, value in {"repository": "/r", "password": "p", **values}.items()}
    topology = replace(world.topology, nodes=(replace(world.topology.nodes[0], has_data_keeper=True),))
    assert [finding.rule for finding in backup_rules.wrong_settings(topology, {"db1": variables})] == ["backup.settings"] * count


def test_data_nodes_need_keepers_and_one_password(world):
    by_host = {host: backup_rules.VARIABLES | {backup_rules.REPOSITORY: "/r", backup_rules.PASSWORD: host} for host in world.nodes}
    assert len(backup_rules.wrong_settings(world.topology, by_host)) == 2 * len(by_host) - 1


def test_timers_without_a_repository_get_a_warning():
    assert [finding.rule for hosts in ([], ["db1"]) for finding in backup_rules.omitted_repository(hosts)] == ["backup.omitted"]
