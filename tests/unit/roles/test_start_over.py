"""The script that site.yml uses to move data aside after a failed first deployment."""

from __future__ import annotations

import pathlib
import subprocess

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]


def test_data_are_moved_aside_and_not_deleted(tmp_path: pathlib.Path) -> None:
    """Data that was moved aside earlier stays in place, and a missing directory doesn't stop the run."""
    [task] = [task for task in yaml.safe_load((ROOT / "roles/preflight/tasks/validate_again.yml").read_text(encoding="utf-8")) if "vars" in task]
    # Keep the script away from the services of this machine.
    script = task["vars"]["script"].replace("/etc/systemd/system", str(tmp_path / "units"))
    data = tmp_path / "data"
    for path in ("etcd/member/db", "wal/0.wal", "replaced-1/etcd/db"):
        (data / path).parent.mkdir(parents=True)
        (data / path).write_text(path)
    subprocess.run(["sh", "-c", script, "sh", "2", str(tmp_path / "missing"), str(data), str(data)], check=True, timeout=30)
    files = sorted(str(path.relative_to(data)) for path in data.rglob("*") if path.is_file())
    assert files == ["replaced-1/etcd/db", "replaced-2/etcd/member/db", "replaced-2/wal/0.wal"]
