"""The steps and guards of a move, on real folders. HoraeMeta, etcd, systemd and rsync are replaced; the scenario rebalance has them."""

import contextlib
import pathlib
import shutil
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry, TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import move_shard, rebalance, restore_moves
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import channel, files, tables
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.tables import read_all
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, node_count
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import MapRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult

from tests.unit.helpers.model_inventory import good

FILES = ["manifest/3/seg_1", "store/0/7/1.sst", "store/manifest/snapshot/0/7/current", "wal/3/seg_1"]


def nothing(*_arguments, **_options):
    return None


class Site:
    """Shard 3 is on db1. This class also takes the place of the leader."""

    listen = check_format = nothing

    def __init__(self, folder):
        nodes = tuple(replace(node, **dict.fromkeys(("data_dir", "store_dir", "wal_dir"), str(folder / node.host))) for node in good().nodes)
        self.folder, self.topology = folder, replace(good(), nodes=nodes)
        self.record = assignment.Assignment("defaultCluster", "static", {3: nodes[0].name}, tuple(node.name for node in nodes))
        self.serving, self.restarts, self.refreshed, self.while_closed = {"db1"}, [], [], []
        for path in (path for node in nodes for path in files.roots(node).values()):
            pathlib.Path(path).mkdir(parents=True)
        for name in FILES:
            self.write("db1", name)

    def write(self, host, name, text="rows"):
        (self.folder / host / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / host / name).write_text(text)

    def files(self, host):
        return [name for name in FILES if (self.folder / host / name).exists()]

    def on(self, host):
        machine = SimpleNamespace(orphaned=bool, run=lambda _command: CommandResult(0, str(self.restarts.count(host)), ""))
        return Context(self.topology, host, machine, operation=SimpleNamespace(id="run"), wait_timeout=0)

    def move(self, source="db1", target="db2", end=True):
        try:
            move_shard.begin_move(self.on(target), 3, source)
            move_shard.switch_shard(self.on(target), 0, 0)
        finally:
            for host in (source, target) if end else ():
                move_shard.end_move(self.on(host))

    def change(self, _topology, transform, *_limits):
        self.record = assignment.Assignment.from_json(transform(self.record).to_json())

    def copy(self, link, parts):
        changes = []
        for part in parts:
            root = files.roots(link.source)[part.root]
            for path, _stat in files.walk(root + "/" + folder for folder in part.folders):
                copy, text = pathlib.Path(part.destination + path[len(root) :]), pathlib.Path(path).read_text()
                if not copy.exists() or copy.read_text() != text:
                    self.write("", copy, text)
                    changes.append(path)
        if self.while_closed and not self.serving:
            self.while_closed.pop(0)()
        return changes

    def list_source(self, link):
        return {path[len(link.source.data_dir) + 1 :]: stat.st_size for path, stat in files.walk([link.source.data_dir])}

    def tables(self, *shards):
        return dict.fromkeys(shards, (TableEntry(7, "cpu"),))

    def mapped_shards(self, _node):
        return []

    def close(self, _shard, node):
        assert not any((self.folder / other.host / "wal/3").is_dir() for other in self.topology.nodes if other != node), "a start would open this log"
        self.serving.remove(node.host)

    def serve(self, _shard, node):
        self.serving.add(node.host)


@pytest.fixture
def site(tmp_path, monkeypatch):
    site = Site(tmp_path)
    replacements = [
        *((owner, name, nothing) for owner, name in ((Context, "renew_lock"), (move_shard.EtcdLock, "keep"), (HoraeDB, "flush"), (tables, "read_all"))),
        *((channel, name, nothing) for name in ("close", "install_key")),
        (work_lock, "locked", contextlib.nullcontext),
        (move_shard, "Leader", lambda *_arguments: site),
        (assignment, "read", lambda *_arguments: site.record),
        (assignment, "change", site.change),
        (channel.Channel, "_run_all", lambda link, parts, *_options: site.copy(link, parts)),
        (channel.Channel, "list_source", lambda link: site.list_source(link)),
        (tables, "refresh_routes", lambda nodes, *_arguments: site.refreshed.extend(node.host for node in nodes)),
        (HoraeDB, "shards", lambda api: {3: "Ready"} if any(site.topology.node(host).http.url == api.url for host in site.serving) else {}),
        (Context, "horaedb", property(lambda context: SimpleNamespace(restart_unchanged=lambda **_options: site.restarts.append(context.host)))),
    ]
    for replacement in replacements:
        monkeypatch.setattr(*replacement)
    return site


def fail(*_arguments):
    raise MoveFailed("injected")


def test_all_files_move_and_the_old_logs_are_blocked(site):
    site.write("db1", "store/0/70/1.sst")
    site.move()
    assert (site.files("db1"), site.files("db2"), site.serving, site.record.moving, site.restarts) == ([], FILES, {"db2"}, None, [])
    assert (site.folder / "db1/wal/3").is_file() and (site.folder / "db1/store/0/70/1.sst").exists() and set(site.refreshed) == {"db1", "db2", "db3"}


@pytest.mark.parametrize("earlier_restarts", [[], ["db1"]])
def test_a_shard_returns_to_a_new_process(site, earlier_restarts):
    site.move()
    site.restarts += earlier_restarts
    site.move("db2", "db1")
    assert site.restarts == ["db1"] and site.files("db1") == FILES


def test_a_target_with_an_empty_log_of_the_shard_is_restarted(site):
    site.write("db2", "wal/3/seg_0", "")
    site.move()
    assert site.restarts == ["db2"]


def test_a_late_write_is_copied(site):
    site.while_closed = [lambda: site.write("db1", "wal/3/seg_1", "late")]
    site.move()
    assert (site.folder / "db2/wal/3/seg_1").read_text() == "late"


@pytest.mark.parametrize("reason", ["injected", "Another run", "still change"])
def test_a_failure_before_the_change_of_the_owner_undoes_the_move(site, reason):
    events = {
        "injected": [fail],
        "Another run": [lambda: site.change(None, assignment.Assignment.frozen)],
        "still change": [lambda: site.write("db1", "wal/3/seg_1", str(len(site.while_closed)))] * 20,
    }
    site.while_closed = events[reason]
    with pytest.raises(MoveFailed, match=reason):
        site.move()
    assert (site.files("db1"), site.files("db2"), site.serving, site.record.moving) == (FILES, [], {"db1"}, None)


def test_a_copy_that_skips_files_without_an_error_is_undone(site, monkeypatch):
    monkeypatch.setattr(channel.Channel, "copy_rows", nothing)
    with pytest.raises(MoveFailed, match="rsync didn't copy"):
        site.move()
    assert (site.files("db1"), site.serving) == (list(FILES), {"db1"})


@pytest.mark.parametrize("host", ["db1", "db2"])
def test_a_link_below_a_root_is_refused(site, host):
    schema = site.folder / host / "store/0"
    schema.mkdir(exist_ok=True)
    schema.symlink_to(schema.rename(site.folder / "elsewhere"))
    with pytest.raises(MoveFailed, match="store/0 on %s is a link" % host):
        move_shard.begin_move(site.on("db2"), 3, "db1")
        move_shard.offer_shard(site.on("db1"), 0)


def test_the_old_files_stay_if_no_row_can_be_read(site, monkeypatch):
    monkeypatch.setattr(tables, "read_all", read_all)
    monkeypatch.setattr(tables, "_execute", lambda _node, statement, *_more, **_options: statement == tables.READ_ROW and fail())
    with pytest.raises(MoveFailed):
        site.move()
    assert site.files("db1") == list(FILES)


def test_the_silence_of_a_comparison_grows_with_its_size(monkeypatch):
    calls = []
    monkeypatch.setattr(channel.Channel, "_run", lambda _link, _part, options, _names: calls.extend(options))
    channel.Channel(None, None, 0).compare_rows(None, [], 2 << 30)
    assert "--timeout=542" in calls


def test_a_source_without_files_is_refused(site):
    shutil.rmtree(site.folder / "db1")
    with pytest.raises(MoveFailed, match="db1 has no files"):
        site.move(end=False)


@pytest.mark.parametrize("name", FILES)
def test_unknown_files_on_the_target_are_kept(site, name):
    site.write("db2", name)
    with pytest.raises(MoveFailed, match="already has files"):
        site.move()
    assert site.files("db2") == [name]


def test_only_the_owner_can_be_the_source(site):
    with pytest.raises(MoveFailed, match="assignment record"):
        site.move("db3", "db2")


@pytest.mark.parametrize("reason", ["injected", "has the shard open"])
def test_the_old_files_stay_in_case_of_doubt(site, monkeypatch, reason):
    site.move(end=False)
    monkeypatch.setattr(tables, "read_all", fail if reason == "injected" else lambda *_arguments: site.serving.add("db1"))
    with pytest.raises(MoveFailed, match=reason):
        move_shard.end_move(site.on("db1"))
    assert site.files("db1") == FILES and site.record.moving


def test_a_node_with_a_shard_is_not_removed(site):
    rebalance.assert_empty(site.on("db2"))
    with pytest.raises(MoveFailed, match="still has the shards 3"):
        rebalance.assert_empty(site.on("db1"))


@pytest.mark.parametrize(
    ("cluster", "node", "options", "words"),
    [
        ({"topology_type": "dynamic"}, {}, {}, "horaemeta_topology_type"),
        ({}, {"wal": "RocksDB"}, {}, "RocksDB"),
        ({}, {"store": "S3"}, {}, "different types"),
        ({}, {"grpc_port": 1}, {}, "db3 hasn't joined"),
        ({}, {}, {"named": "3:db9"}, "horaedb_shard_moves"),
        ({}, {}, {"leaving": ["db9"]}, "shard_move_leaving"),
    ],
)
def test_a_request_that_cannot_work_is_refused(site, cluster, node, options, words):
    site.topology = replace(site.topology, nodes=(*site.topology.nodes[:2], replace(site.topology.nodes[2], **node)), **cluster)
    with pytest.raises(MoveFailed, match=words):
        rebalance.check_request(site.on("db1"), **{"named": "", "leaving": [], **options})


def test_a_restore_finds_the_owner_of_a_moved_shard_or_refuses(site):
    def locate(*hosts):
        return restore_moves.locate_moved_shards(site.on("db1"), {host: files.read_notes(site.topology.node(host)) for host in hosts})

    site.move()
    assert locate("db1", "db2", "db3") == {"places": {"3": "db2"}}
    site.move("db2", "db3", end=False)
    for hosts in (["db1"], ["db1", "db2", "db3"]):
        with pytest.raises(MoveFailed, match="owner of the moved shard 3 is unknown"):
            locate(*hosts)


def test_a_copy_from_before_a_move_lacks_the_moved_tables(site):
    paths = [str(site.folder / "db2")]
    archives = [data_copy.save(paths, str(site.folder), "old")[0]]
    site.move()
    archives.append(data_copy.save(paths, str(site.folder), "new")[0])
    assert [restore_moves.tables_missing_in_copy(site.on("db2"), archive, data_copy.verify(archive, paths)) for archive in archives] == [["cpu"], []]


def test_only_a_known_record_gets_a_new_node_count():
    entry, record = ClusterEntry("c", 3, 8, "static", 1), b"\x12\x01c\x18\x03\x28\x08\x50\x01"
    assert node_count.with_count(record, entry, 5) == record.replace(b"\x03", b"\x05")
    for unknown in (b"", b"{}", record + b"\x50\x02", record.replace(b"\x08", b"\x09")):
        with pytest.raises(MapRefused):
            node_count.with_count(unknown, entry, 5)
