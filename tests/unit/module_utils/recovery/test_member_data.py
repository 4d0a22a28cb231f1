"""A member's metadata, taken from a real etcd and restored with etcdctl."""

from __future__ import annotations

import getpass
import os
import pathlib
import subprocess

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd_snapshot
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import member_data
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.member_data import RestoredMember, UnfitSource

from tests.unit.helpers.etcd_server import etcd

NODE = "192.0.2.21:8831"
MEMBER = RestoredMember("meta1", "http://192.0.2.11:2380", "meta1=http://192.0.2.11:2380", "restored-now")


def run(command: list[str]) -> tuple[int, str, str]:
    process = subprocess.run(command, env=dict(os.environ, ETCDCTL_API="3"), capture_output=True, text=True, timeout=60, check=False)
    return process.returncode, process.stdout, process.stderr


@pytest.fixture(scope="module")
def stopped_member_dir(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """A directory with the data directory of a stopped member and an older snapshot."""
    folder = tmp_path_factory.mktemp("lost")
    with etcd(folder) as port:
        base = "http://127.0.0.1:%d" % port
        client = Etcd(Place(base), Client(5))
        client.put("/horaedb/v1/cluster/0/shard_view", "0: %s" % NODE)
        etcd_snapshot.save(base, str(folder / "snapshots"), "20261124T100000Z.snapshot")
        client.put("/horaedb/v1/later", "x")
        # Forces the key into the database file, and not only into the log.
        etcd_snapshot.save(base, str(folder), "unused")
    return folder


@pytest.fixture
def data_dir(stopped_member_dir: pathlib.Path, tmp_path: pathlib.Path) -> pathlib.Path:
    subprocess.run(["cp", "-r", str(stopped_member_dir / "etcd"), str(tmp_path / "etcd")], check=True)
    return tmp_path


def test_sources_are_sorted_by_revision_with_the_newest_first(stopped_member_dir: pathlib.Path, data_dir: pathlib.Path) -> None:
    """An old snapshot must not be chosen if a member has newer data."""
    sources, unreadable = member_data.sources(str(data_dir), str(stopped_member_dir / "snapshots"), "etcdctl", run)
    assert unreadable == []
    assert [source.kind for source in sources] == ["database", "snapshot"]
    assert sources[0].revision > sources[1].revision > 0
    assert sorted(path.name for path in data_dir.iterdir()) == ["etcd"]


@pytest.mark.parametrize("kind", ["database", "snapshot"])
def test_a_restore_installs_the_metadata_and_keeps_the_old_data(stopped_member_dir: pathlib.Path, data_dir: pathlib.Path, kind: str) -> None:
    """The restored member needs a database with its keys and a WAL to start from."""
    source = next(
        candidate.path
        for candidate in member_data.sources(str(data_dir), str(stopped_member_dir / "snapshots"), "etcdctl", run)[0]
        if candidate.kind == kind
    )
    for time in ("first", "again"):
        member_data.stage(str(data_dir), source, [NODE], MEMBER, "etcdctl", run)
        replaced_dir = member_data.switch(str(data_dir), getpass.getuser(), time)
        assert replaced_dir == str(data_dir / ("replaced-" + time))
        assert (pathlib.Path(replaced_dir) / "etcd" / "member" / "snap" / "db").is_file()
    assert NODE.encode() in (data_dir / "etcd" / "member" / "snap" / "db").read_bytes()
    assert list((data_dir / "wal").glob("*.wal"))
    assert not (data_dir / "restore").exists()


def test_a_restore_killed_between_its_two_renames_finds_its_source_again(data_dir: pathlib.Path) -> None:
    """The only remaining database must still be selectable after an interrupted run has moved it."""
    (data_dir / "replaced-then").mkdir()
    (data_dir / "etcd").rename(data_dir / "replaced-then" / "etcd")
    [source], _unreadable = member_data.sources(str(data_dir), "/nonexistent", "etcdctl", run)
    assert source.path == str(data_dir / "replaced-then" / "etcd" / "member" / "snap" / "db")
    member_data.stage(str(data_dir), source.path, [NODE], MEMBER, "etcdctl", run)
    assert member_data.switch(str(data_dir), getpass.getuser(), "now") == ""


@pytest.mark.parametrize(
    ("damage", "nodes", "message"),
    [
        (lambda data: data[:-4096], [NODE], "checksum"),
        (lambda data: data[:5000] + b"x" + data[5001:], [NODE], "checksum"),
        (lambda _data: b"", [NODE], "checksum"),
        (lambda data: data, ["192.0.2.99:8831"], "another cluster"),
    ],
)
def test_a_damaged_or_foreign_snapshot_is_refused_and_changes_nothing(
    stopped_member_dir: pathlib.Path, data_dir: pathlib.Path, tmp_path_factory: pytest.TempPathFactory, damage: object, nodes: list[str], message: str
) -> None:
    source = tmp_path_factory.mktemp("spoiled") / "source"
    source.write_bytes(damage((stopped_member_dir / "snapshots" / "20261124T100000Z.snapshot").read_bytes()))  # type: ignore[operator]
    with pytest.raises(UnfitSource, match=message):
        member_data.stage(str(data_dir), str(source), nodes, MEMBER, "etcdctl", run)
    assert sorted(path.name for path in data_dir.iterdir()) == ["etcd"]


def test_a_missing_or_broken_database_does_not_hide_a_snapshot(stopped_member_dir: pathlib.Path, data_dir: pathlib.Path) -> None:
    [snapshot], unreadable = member_data.sources(str(data_dir / "not there"), str(stopped_member_dir / "snapshots"), "etcdctl", run)
    assert snapshot.kind == "snapshot" and unreadable == []
    (data_dir / "etcd" / "member" / "snap" / "db").write_bytes(b"x" * 8192)
    [remaining_source], unreadable = member_data.sources(str(data_dir), str(stopped_member_dir / "snapshots"), "etcdctl", run)
    assert remaining_source == snapshot and len(unreadable) == 1 and "member/snap/db can't be restored from" in unreadable[0]


def test_a_static_cluster_refuses_metadata_from_before_a_node_was_moved(stopped_member_dir: pathlib.Path, data_dir: pathlib.Path) -> None:
    """Its shards would be mapped to an address without a data node, and every playbook would refuse to fix that."""
    source, nodes = str(stopped_member_dir / "snapshots" / "20261124T100000Z.snapshot"), [NODE, "192.0.2.22:18831"]
    with pytest.raises(UnfitSource, match="192.0.2.22:18831"):
        member_data.stage(str(data_dir), source, nodes, MEMBER, "etcdctl", run, static=True)
    assert sorted(path.name for path in data_dir.iterdir()) == ["etcd"]
    member_data.stage(str(data_dir), source, nodes, MEMBER, "etcdctl", run)


def test_a_member_with_a_quorum_is_not_restored(tmp_path: pathlib.Path) -> None:
    """A host that is cut off from a working quorum must not cause that quorum to be overwritten."""
    with etcd(tmp_path) as port:
        client = Etcd(Place("http://127.0.0.1:%d" % port), Client(5))
        with pytest.raises(UnfitSource, match="HoraeMeta on meta2 has a quorum"):
            member_data.refuse_a_quorum(client, "meta2")
    member_data.refuse_a_quorum(client, "meta2")


def test_a_mount_point_inside_the_data_directory_is_refused_during_staging(data_dir: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise all members would be stopped first, and none could get its new directories."""
    monkeypatch.setattr("os.path.ismount", lambda path: path == str(data_dir / "wal"))
    with pytest.raises(UnfitSource, match="a disk is mounted on .*/wal"):
        member_data.stage(str(data_dir), "/unread", [], MEMBER, "etcdctl", run)


def test_a_missing_etcdctl_is_reported_with_the_package_to_install(data_dir: pathlib.Path) -> None:
    with pytest.raises(UnfitSource, match="etcd-client.*horaemeta_etcdctl"):
        member_data.sources(str(data_dir), "/nonexistent", "/nonexistent/etcdctl", run)
    assert sorted(path.name for path in data_dir.iterdir()) == ["etcd"]
