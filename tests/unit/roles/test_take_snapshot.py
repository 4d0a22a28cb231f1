"""The script that saves HoraeMeta's metadata without Ansible."""

from __future__ import annotations

import json
import os
import pathlib
import shlex
import subprocess
import time

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import service_unit
from jinja2 import Environment

TEMPLATE = pathlib.Path(__file__).resolve().parents[3] / "roles" / "horaemeta" / "templates" / "take_snapshot.sh.j2"
UNIT = "/etc/systemd/system/horaemeta.service"
# Saves a snapshot, but fails to write because there is no quorum.
ETCDCTL_WITHOUT_QUORUM = """#!/bin/sh
[ "$1" = --endpoints=http://192.0.2.11:2379 ] && shift
[ "$1" = snapshot ] && echo metadata >"$3" && exit
echo 'context deadline exceeded' >&2
exit 1
"""
ETCDCTL_WITH_FULL_DISK = """#!/bin/sh
echo 'no space left on device' >&2
exit 1
"""


def create_snapshots(tmp_path: pathlib.Path, days: int) -> pathlib.Path:
    """Create the snapshot folder with one snapshot per day."""
    folder = tmp_path / "snapshots"
    folder.mkdir()
    for day in range(1, days + 1):
        (folder / ("2026010%dT000000Z.snapshot" % day)).write_text("old")
    return folder


def run_script(tmp_path: pathlib.Path, program: str, keep: int, method: str = "binary") -> subprocess.CompletedProcess[str]:
    """Run the script as installed on a member, with `program` as etcdctl."""
    etcdctl = tmp_path / "etcdctl"
    etcdctl.write_text(program)
    etcdctl.chmod(0o755)
    generation = tmp_path / "another" / "generations" / "1"
    generation.mkdir(parents=True)
    (generation / "horaemeta.toml").write_text('advertise-client-urls = "http://192.0.2.11:2379"\n')
    container = None if method == "binary" else {"engine": method, "name": "horaemeta"}
    command = "%s/horaemeta-server --config @dir@/horaemeta.toml" % ("/usr/bin" if container else "@dir@")
    unit = tmp_path / "horaemeta.service"
    unit.write_text(service_unit("HoraeMeta", "horaemeta", "horaemeta", command, container=container).replace("@dir@", str(generation)))
    environment = Environment(autoescape=False)
    environment.filters.update(quote=lambda text: shlex.quote(str(text)), from_json=json.loads, normpath=os.path.normpath)
    script = environment.from_string(TEMPLATE.read_text(encoding="utf-8")).render(
        horaemeta_snapshot_dir=tmp_path / "snapshots",
        horaemeta_install_dir="/opt/horaemeta",
        horaemeta_etcdctl=etcdctl,
        horaemeta_snapshot_keep=keep,
        horaemeta_snapshot_textfile_dir=str(tmp_path),
        inventory_hostname="meta1",
        preflight_result={"topology": {"cluster": "defaultCluster"}},
    )
    return subprocess.run(["/bin/sh", "-c", script.replace(UNIT, str(unit))], capture_output=True, text=True, timeout=30, check=False)


@pytest.mark.parametrize("method", ["binary", "podman", "docker"])
def test_snapshots_are_saved_and_pruned_without_a_quorum(tmp_path: pathlib.Path, method: str) -> None:
    """Otherwise a member that is cut off for days fills its disk while its metric reports no snapshot.
    The script must also work after horaemeta_install_dir was changed."""
    folder = create_snapshots(tmp_path, 2)
    result = run_script(tmp_path, ETCDCTL_WITHOUT_QUORUM, 2, method)
    assert result.returncode != 0 and "deadline" in result.stderr, "the unit fails because the snapshot couldn't be recorded"
    kept = sorted(path.name for path in folder.iterdir())
    assert len(kept) == 2 and kept[0] == "20260102T000000Z.snapshot", kept
    assert "horaemeta_snapshot_timestamp_seconds" in (tmp_path / "horaemeta_snapshot.prom").read_text(encoding="utf-8")


@pytest.mark.parametrize(("keep", "remaining"), [(3, ["20260103T000000Z.snapshot", "20260104T000000Z.snapshot"]), (1, ["20260104T000000Z.snapshot"])])
def test_old_snapshots_are_deleted_before_a_new_one_is_saved(tmp_path: pathlib.Path, keep: int, remaining: list[str]) -> None:
    """This frees a disk that is full of snapshots, and removes partial files left by a reboot.
    The newest snapshot and the file that a playbook is still writing must stay."""
    folder = create_snapshots(tmp_path, 4)
    for name, age in ((".new-20260101T010000Z.snapshot.part", 3600), (".new-20260104T010000Z.snapshot", 0)):
        (folder / name).touch()
        os.utime(folder / name, (time.time() - age, time.time() - age))
    assert run_script(tmp_path, ETCDCTL_WITH_FULL_DISK, keep).returncode != 0
    assert sorted(path.name for path in folder.iterdir()) == [".new-20260104T010000Z.snapshot", *remaining]
