"""Snapshots of a real etcd, and interrupted snapshots."""

from __future__ import annotations

import base64
import json
import os
import pathlib
import subprocess

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd_snapshot
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

from tests.support.brokers import free_port
from tests.unit.helpers.cluster_world import Server
from tests.unit.helpers.etcd_server import etcd

NAME = "20261124T100000Z.snapshot"


def test_etcdctl_can_restore_a_saved_snapshot(tmp_path: pathlib.Path) -> None:
    """etcdctl checks the digest before it restores, which detects a lost or duplicated chunk of the stream."""
    with etcd(tmp_path) as port:
        base = "http://127.0.0.1:%d" % port
        Etcd(Place(base), Client(5)).put("/horaedb/canary", "x" * 100_000)
        size = etcd_snapshot.save(base, str(tmp_path / "snapshots"), NAME)
    path = tmp_path / "snapshots" / NAME
    assert path.stat().st_size == size
    assert path.stat().st_mode & 0o077 == 0
    restore = ["etcdctl", "snapshot", "restore", str(path), "--data-dir", str(tmp_path / "restored")]
    process = subprocess.run(restore, env=dict(os.environ, ETCDCTL_API="3"), capture_output=True, text=True, timeout=60)
    assert process.returncode == 0, process.stderr
    assert b"/horaedb/canary" in (tmp_path / "restored" / "member" / "snap" / "db").read_bytes()


@pytest.mark.parametrize("content", [b"", b"x" * 20, b"x" * 5000])
def test_an_incomplete_snapshot_is_refused_and_leaves_no_file(tmp_path: pathlib.Path, content: bytes) -> None:
    line = json.dumps({"result": {"remaining_bytes": "0", "blob": base64.b64encode(content).decode()}}).encode() + b"\n"
    server = Server(lambda _method, _path, _body: (200, line))
    try:
        with pytest.raises(etcd_snapshot.CorruptSnapshot, match="aren't a whole snapshot"):
            etcd_snapshot.save(server.url, str(tmp_path), NAME)
    finally:
        server.stop()
    assert list(tmp_path.iterdir()) == []


def test_an_unreachable_etcd_is_reported_and_leaves_no_file(tmp_path: pathlib.Path) -> None:
    with pytest.raises(CallFailed, match="(?i)connection refused"):
        etcd_snapshot.save("http://127.0.0.1:%d" % free_port(), str(tmp_path), NAME)
    assert list(tmp_path.iterdir()) == []


def test_only_the_oldest_timestamped_snapshots_are_pruned() -> None:
    """The operator's own files and the newest snapshots must be kept."""
    names = ["20261124T100000Z.snapshot", "20261123T100000Z.snapshot", "20261122T100000Z.snapshot", "before-the-move.snapshot", ".new-x"]
    assert etcd_snapshot.surplus_snapshots(names, 2) == ["20261122T100000Z.snapshot"]
    assert etcd_snapshot.surplus_snapshots(names, 3) == []
