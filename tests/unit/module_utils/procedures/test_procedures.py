"""The step order and the guards of the procedures, with a fake cluster and recorded systemd requests. The scenarios run them on hosts."""

from __future__ import annotations

import json
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import lost_disk
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, Daemon
from ansible_collections.horaedb.cluster.plugins.module_utils.records import downtime, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import shard_schedule
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.modules.procedure import run

ROLES = ("horaemeta", "horaedb", "meta_proxy")


class FakeMachine:
    def __init__(self):
        self.requests, self.commands, self.options = [], [], {}
        self.is_orphan, self.failing, self.passwd = False, "", ""
        self.files = ["/etc/tmpfiles.d/horaedb.conf"]

    def orphaned(self):
        return self.is_orphan

    def stat(self, path):
        return path in self.files

    def read(self, _path):
        return b"d /data 0750 horaedb horaedb -\n"

    def target(self, _path):
        return None

    def run(self, command):
        self.commands.append(command[0])
        return CommandResult(int(command[0] == self.failing), self.passwd, "")

    def apply(self, options, *_arguments):
        self.requests.append("%s %s" % (options["name"], options["state"]))
        self.options = options
        return {"changed": True, "restarted": True, "failed": options["name"] == self.failing, "msg": "", "kind": "daemon.rolled_back"}


@pytest.fixture
def db1_context(monkeypatch, tmp_path):
    monkeypatch.setattr(service, "run", FakeMachine.apply)
    monkeypatch.setattr(service, "activate", FakeMachine.apply)
    monkeypatch.setattr(verify, "STABLE", 1)

    def make(world, **changes):
        directories = {role + kind: str(tmp_path) for role in ROLES for kind in ("_install_dir", "_log_dir")}
        first, *others = world.topology.nodes
        topology = replace(world.topology, nodes=(replace(first, directories=directories, **changes), *others))
        limits = dict.fromkeys(ROLES, {"ready_timeout": 1, "stop_timeout": 1, "keep_generations": 3})
        return Context(topology, "db1", FakeMachine(), limits=limits, forced_timeout=0.1, play_hosts=["db1"])

    return make


def test_a_data_node_restart_protects_its_shards_and_waits_for_them(world, db1_context):
    context = db1_context(world)
    assert run(context, "restart_data_node", {}) == {}
    assert context.machine.requests == ["horaedb restarted"]
    assert context.machine.options["ready"]["expect"] == sorted(world.nodes["db1"].shards)
    assert context.machine.options["protection"]["silent_after"] == 4


@pytest.mark.parametrize("procedure", ["restart_data_node", "take_data_node_out"])
@pytest.mark.parametrize("kind", ["cluster.not_ready", "procedure.orphaned"])
def test_nothing_stops_if_another_node_or_the_controller_is_down(world, db1_context, procedure, kind):
    context = db1_context(world)
    context.machine.is_orphan = kind == "procedure.orphaned"
    if kind == "cluster.not_ready":
        world.nodes["db2"].stop()
    assert run(context, procedure, {})["kind"] == kind
    assert context.machine.requests == [] and downtime.read_downtime(world.topology, "db1") is None


def test_a_restart_does_not_wait_for_shards_that_a_later_restart_brings_back(world, db1_context, monkeypatch):
    monkeypatch.setattr(verify, "OPENS", -3600)
    world.nodes["db2"].shards.clear()
    assert run(replace(db1_context(world), play_hosts=["db1", "db2"]), "restart_data_node", {}) == {}
    assert run(replace(db1_context(world), play_hosts=["db2", "db1"]), "restart_data_node", {})["kind"] == "cluster.not_ready"


@pytest.mark.parametrize(("failing", "last_request"), [("", "horaedb restarted"), ("horaedb-meta-proxy", "horaedb rerun")])
def test_the_data_node_is_down_while_the_port_of_its_proxy_changes(world, db1_context, failing, last_request):
    context = replace(db1_context(world, former_meta_addr="http://127.0.0.1:1"), daemons={"meta_proxy": {"stale": True}})
    context.machine.failing = failing
    assert run(context, "restart_data_node", {}).get("failed", False) is bool(failing)
    assert context.machine.requests == ["horaedb stopped", "horaedb-meta-proxy restarted", last_request]
    assert context.machine.options["force"] is not bool(failing)


@pytest.mark.parametrize(
    ("procedure", "options", "error", "later_requests"),
    [
        ("restart_data_node", {"force": True}, "", ["horaedb restarted"]),
        ("restart_data_node", {"force": True}, "unreachable", ["horaedb rerun"]),
        ("take_data_node_out", {"disk_lost": True}, "unreachable", []),
    ],
)
def test_the_only_member_restarts_while_the_data_node_is_down(make_world, db1_context, procedure, options, error, later_requests):
    world = make_world(members=1)
    first = db1_context(world)
    progress = json.loads(json.dumps(run(first, procedure, options)["unfinished"]["progress"]))
    resumed = replace(db1_context(world), progress={**progress, "member_error": error})
    assert run(resumed, procedure, options).get("msg", "") == error
    assert (first.machine.requests, resumed.machine.requests) == (["horaedb stopped"], later_requests)


@pytest.mark.parametrize(("options", "at_boot"), [({"manual": True}, False), ({"disk_lost": True}, False), ({}, True)])
def test_a_manual_or_lost_disk_downtime_disables_the_start_at_boot(world, db1_context, options, at_boot):
    context = db1_context(world)
    assert run(context, "take_data_node_out", options) == {}
    assert context.machine.options["at_boot"] is at_boot and context.machine.options["protection"]
    assert downtime.read_downtime(world.topology, "db1").by_hand is ("manual" in options)


@pytest.mark.parametrize(
    ("disk_lost", "check_mode", "is_installed", "commands"),
    [(True, False, True, ["systemd-tmpfiles"]), (False, False, True, []), (True, True, True, []), (True, False, False, [])],
)
def test_directories_are_only_created_for_a_lost_disk(world, db1_context, disk_lost, check_mode, is_installed, commands):
    """A node needs its directories on a new disk. It must not start on an empty directory if its disk is only unmounted."""
    context = replace(db1_context(world), check_mode=check_mode)
    if not is_installed:
        context.machine.files.clear()
    assert run(context, "take_data_node_out", {"disk_lost": disk_lost}) == {}
    assert context.machine.commands == commands


def test_a_joining_member_gets_its_directories_before_etcd_is_changed(world, db1_context, monkeypatch):
    monkeypatch.setattr(Daemon, "check_start", lambda _daemon: None)
    context = db1_context(world)
    members = tuple(replace(member, directories=context.node.directories) for member in world.topology.members)
    context = replace(context, topology=replace(context.topology, members=members), host="meta3")
    context.machine.files, context.machine.failing = ["/etc/tmpfiles.d/horaemeta.conf"], "systemd-tmpfiles"
    assert run(context, "join_member", {})["kind"] == "disk.directories"
    assert context.machine.requests == []


def test_a_directory_that_cannot_be_created_stops_the_procedure(world, db1_context):
    context = db1_context(world)
    context.machine.failing = "systemd-tmpfiles"
    assert run(context, "take_data_node_out", {"disk_lost": True})["kind"] == "disk.directories"


@pytest.mark.parametrize(("frozen", "owners", "kind"), [(True, [], "downtime.frozen"), (None, ["db2"], "downtime.former_owners"), (False, ["db1"], None)])
def test_a_dynamic_cluster_must_be_able_to_take_the_shards(make_world, db1_context, monkeypatch, frozen, owners, kind):
    monkeypatch.setattr(shard_schedule, "at_work", lambda *_arguments: {"frozen": frozen})
    monkeypatch.setattr(moved_shards, "former_owners", lambda *_arguments: owners)
    context = replace(db1_context(make_world(topology_type="dynamic")), check_mode=True, play_hosts=["db1", "db2"])
    assert run(context, "take_data_node_out", {}).get("kind") == kind
    assert bool(context.machine.requests) is (kind is None)


@pytest.mark.parametrize(
    ("state", "archive", "kind"),
    [("up", "/a", "serves"), ("in a downtime", "/a", "in_downtime"), ("down", "a", "no_copy"), ("down", "/defaultCluster-db2-20260101T1Z.tar", "other_node")],
)
def test_a_restore_needs_a_stopped_node_and_its_own_copy(world, db1_context, state, archive, kind):
    if state == "down":
        world.nodes["db1"].stop()
    if state == "in a downtime":
        downtime.change(world.topology, "db1", downtime.Downtime("2026-01-01T00:00:00Z", "ops"))
    result = run(db1_context(world), "check_restore", {"archive": archive})
    assert result["kind"] == "lost_disk." + kind and (state == "down" or "systemctl stop horaedb" in result["msg"])


@pytest.mark.parametrize(
    ("node", "shards", "confirmation", "kind"),
    [
        ({}, [], "db1", None),
        ({}, [], "db2", "lost_disk.unconfirmed"),
        ({}, [1], "db1", "lost_disk.has_data"),
        ({"wal": "RocksDB"}, [], "db1", "lost_disk.has_data"),
        ({"store_dir": "/empty"}, [1], "db1", None),
        ({"store_dir": "", "wal_dir": ""}, [], "db1", "lost_disk.remote"),
    ],
)
def test_tables_are_only_given_up_on_an_empty_disk(world, db1_context, monkeypatch, node, shards, confirmation, kind):
    monkeypatch.setattr(disk_shards, "on_disk", lambda _folder: shards)
    monkeypatch.setattr(lost_disk, "NodeTables", lambda *_arguments: SimpleNamespace(names=list))
    world.nodes["db1"].stop()
    options = {"host_state": {"node_holds": True, "places": {}}, "confirmation": confirmation}
    assert run(db1_context(world, **{"store_dir": "/data", "wal_dir": "/data", **node}), "check_loss", options).get("kind") == kind


@pytest.mark.parametrize(
    ("results", "confirmation", "has_lock", "is_done"),
    [
        (["failed"], "db1", False, True),
        (["interrupted", "failed"], "db1", False, True),
        (["failed", "ok"], "db1", False, False),
        (["failed"], "", False, False),
        (["failed"], "db1", True, False),
    ],
)
def test_a_run_resumes_at_its_final_test_only_after_its_own_failure(world, db1_context, monkeypatch, results, confirmation, has_lock, is_done):
    operation = journal.Operation("id", "replace_disk", "ops", "controller", "2026-01-01T00:00:00Z")
    first, *later = (journal.JournalEntry(operation, result) for result in results)
    first = first.stepped("delete the lost tables of db1", journal.now()).stepped("restore db1 from /a", journal.now())
    monkeypatch.setattr(journal.Journal, "entries", lambda _journal: [first, *later])
    context = replace(db1_context(world), operation=operation if has_lock else None)
    loss = run(context, "check_loss", {"host_state": {}, "confirmation": confirmation})
    restore = run(context, "check_restore", {"archive": "/a" if confirmation else "/another"})
    for result in (loss, restore):
        assert result == {"is_done": True} if is_done else result["kind"] == "lost_disk.serves"


@pytest.mark.parametrize(
    ("account", "removed"),
    [
        ("horaedb (created by horaedb.cluster):/elsewhere:/usr/sbin/nologin", True),
        ("horaedb:DATA:/usr/sbin/nologin", True),  # created by 0.5.0
        ("horaedb:/home/horaedb:/usr/sbin/nologin", False),
        ("horaedb:DATA:/bin/bash", False),
        (":DATA:/usr/sbin/nologin", False),
    ],
)
def test_other_accounts_are_neither_changed_nor_removed(tmp_path, account, removed):
    context = Context(SimpleNamespace(), "db1", FakeMachine())
    context.machine.passwd = "horaedb:x:998:998:" + account.replace("DATA", str(tmp_path))
    run(context, "create_account", {"user": "horaedb", "home": "/new"})
    run(context, "remove_data", {"user": "horaedb", "paths": [str(tmp_path)], "confirmed": True})
    assert context.machine.commands == ["getent", "getent"] + ["userdel"] * removed and ("the account" in str(context.messages)) is not removed


@pytest.mark.parametrize(("confirmed", "check_mode", "deleted"), [(True, False, True), (True, True, False), (False, False, False)])
def test_data_is_deleted_on_request_without_following_links_in_it(tmp_path, confirmed, check_mode, deleted):
    for folder in ("disk/wal", "foreign/files"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "data").symlink_to("disk")
    (tmp_path / "disk/wal/link").symlink_to("../../foreign")
    run(Context(SimpleNamespace(), "db1", FakeMachine(), check_mode), "remove_data", {"user": "x", "paths": [str(tmp_path / "data")], "confirmed": confirmed})
    assert (tmp_path / "foreign/files").exists() and len(list(tmp_path.iterdir())) == (1 if deleted else 3)


@pytest.mark.parametrize("check_mode", [False, True])
def test_only_the_daemons_entries_are_deleted_and_each_is_listed(tmp_path, check_mode):
    own, foreign = ["data/wal/0", "data/disk/store/0", "logs/horaedb.log.1"], ["data/other-app/orders.db", "data/etcd/member", "data/cache/apt", "logs/wal"]
    for name in own + foreign:
        (tmp_path / name).mkdir(parents=True)
    context = Context(SimpleNamespace(), "db1", FakeMachine(), check_mode)
    options = {"daemon": "horaedb", "paths": [str(tmp_path / "data"), str(tmp_path / "data/disk")], "log_dir": str(tmp_path / "logs")}
    run(context, "remove_data", {"user": "x", "confirmed": True, **options})
    assert [name for name in own + foreign if (tmp_path / name).exists()] == own * check_mode + foreign
    listed = [line.partition("%s/" % tmp_path)[2] for line in context.messages[0].splitlines()[1:]]
    assert listed == ["logs/horaedb.log.1", "data/disk/store", "data/disk", "data/wal"] and "other-app" in context.messages[1]


def test_a_foreign_file_in_a_nested_directory_stays(tmp_path):
    (tmp_path / "wal/manifest").mkdir(parents=True)
    (tmp_path / "wal/orders.db").touch()
    run(Context(SimpleNamespace(), "db1", FakeMachine()), "remove_data", {"user": "x", "confirmed": True, "paths": [str(tmp_path), str(tmp_path / "wal")]})
    assert [path.name for path in tmp_path.glob("wal/*")] == ["orders.db"]
