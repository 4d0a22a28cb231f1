"""The host survey of preflight.yml: each problem is reported once with a remedy, and healthy hosts have no findings."""

from __future__ import annotations

import os
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import preflight_text
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_survey import DiskSurvey, HostSurvey, command, findings, parse

DISK = DiskSurvey("ext4", 100 * 2**30, 50 * 2**30, 0.8)
HEALTHY = HostSurvey(0.1, True, 8 * 2**30, 6 * 2**30, 0, "madvise", {"/var/lib/horaedb": DISK})
ALL_REACHED: dict[str, Any] = {"tried": 4, "unreached": [], "taken": {}}


def test_the_survey_command_works_locally_and_leaves_no_file(tmp_path: Path) -> None:
    """The data directory doesn't exist yet, so the command has to measure the disk of its parent."""
    stdout = subprocess.run(["sh", "-c", command([str(tmp_path / "a b" / "data")], 1e9)], capture_output=True, text=True, check=True).stdout
    survey = parse(stdout.replace("\n", "\r\n"))
    # A system without systemd may have no machine id.
    machine_id = Path("/etc/machine-id")
    assert (survey.name, survey.machine) == (os.uname().nodename, machine_id.read_text(encoding="ascii").strip() if machine_id.exists() else "")
    assert survey.open_files == int(Path("/proc/sys/fs/nr_open").read_text(encoding="ascii"))
    assert {"rw", "ro"} & {*next(iter(survey.disks.values())).options.split(",")}
    assert survey.ahead > 1e8 and survey.memory_bytes > survey.available_bytes > 0
    [(path, disk)] = survey.disks.items()
    assert path.endswith("/a b/data") and disk.write_ms is not None and disk.total_bytes > disk.free_bytes > 0
    assert list(tmp_path.iterdir()) == []


def test_the_link_target_and_mount_point_are_reported(tmp_path: Path) -> None:
    """The operator needs to see which disk really holds a directory."""
    (tmp_path / "disk").mkdir()
    (tmp_path / "data").symlink_to("disk")
    stdout = subprocess.run(["sh", "-c", command([str(tmp_path / "data")], 1e9)], capture_output=True, text=True, check=True).stdout
    [disk] = parse(stdout).disks.values()
    place, _on, mount = disk.place.partition(" on ")
    assert place == str(tmp_path / "disk") and Path(mount).is_mount()


def test_a_full_disk_is_reported_as_not_writable(tmp_path: Path) -> None:
    """dd prints a speed even if it couldn't write. ulimit makes files of more than one block fail as they do on a full disk."""
    line = "trap '' XFSZ; ulimit -f 1; " + command([str(tmp_path / "a b")], 1e9)
    stdout = subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=True).stdout
    [(path, disk)] = parse(stdout).disks.items()
    assert path.endswith("/a b") and disk.write_ms is None and disk.total_bytes > 0
    [finding] = findings({"db1": replace(HEALTHY, disks={path: disk})})
    assert (finding.severity, "a b isn't writable" in finding.what) == ("error", True)


@pytest.mark.parametrize("ahead", [(0.0, 1.8), (0.0, 0.1, 1.8, 1.9)])
def test_all_hosts_are_reported_if_their_clocks_split_into_two_halves(ahead: tuple[float, ...]) -> None:
    """The halves must not pass just because each is close to the midpoint between them."""
    clock_findings = findings({"db%d" % number: replace(HEALTHY, ahead=offset) for number, offset in enumerate(ahead)})
    assert [finding.what.split(" s ")[1].split()[0] for finding in clock_findings] == ["behind"] * (len(ahead) // 2) + ["ahead"] * (len(ahead) // 2)


def test_healthy_hosts_have_no_findings() -> None:
    assert list(findings({"db1": HEALTHY, "db2": replace(HEALTHY, ahead=0.4), "db3": HEALTHY})) == []


@pytest.mark.parametrize(
    ("survey", "severity", "what"),
    [
        (replace(HEALTHY, ahead=-5.0), "error", "the clock is 5.1 s behind"),
        (replace(HEALTHY, synchronized=False), "warning", "the clock isn't synchronized"),
        (replace(HEALTHY, available_bytes=2**28), "warning", "only 256 MiB"),
        (replace(HEALTHY, swap_bytes=2**30), "warning", "swap space"),
        (replace(HEALTHY, huge_pages="always"), "warning", "transparent huge pages"),
        (replace(HEALTHY, open_files=1024), "error", "a process may open only 1024 files"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, options="rw,nobarrier")}), "warning", "/srv is mounted without write barriers"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, write_ms=None)}), "error", "/srv isn't writable"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, free_bytes=0)}), "error", "/srv isn't writable"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, write_ms=31.0)}), "warning", "a small write to /srv takes 31 ms"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, kind="tmpfs")}), "error", "/srv is in memory"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, kind="nfs4")}), "error", "/srv is a network file system"),
        (replace(HEALTHY, disks={"/srv": replace(DISK, free_bytes=2**30)}), "warning", "only 1% of the disk of /srv"),
    ],
)
def test_each_host_problem_gives_one_finding_with_a_remedy(survey: HostSurvey, severity: str, what: str) -> None:
    [finding] = findings({"db1": HEALTHY, "db2": survey, "db3": HEALTHY})
    assert (finding.severity, finding.host) == (severity, "db2") and finding.what.startswith(what) and finding.remedy


def test_duplicate_host_names_and_machine_ids_are_warnings() -> None:
    """Two hosts that both lack a machine ID aren't duplicates."""
    assert list(findings({"db1": replace(HEALTHY, name="a", machine=""), "db2": replace(HEALTHY, name="b", machine="")})) == []
    twins = {
        "db1": replace(HEALTHY, name="vm", machine="1f"),
        "db2": replace(HEALTHY, name="vm", machine="1f"),
        "db3": replace(HEALTHY, name="db3", machine="2f"),
    }
    assert [(finding.host, finding.severity, finding.what.split(",")[0]) for finding in findings(twins)] == [
        (host, "warning", what) for host in ("db1", "db2") for what in ("another host is also named vm", "another host has the same /etc/machine-id")
    ]


def test_an_unreachable_port_is_reported_for_the_target_host() -> None:
    """A firewall between two hosts must not be blamed on the host that connects."""
    closed = {"host": "db2", "address": "192.0.2.22", "port": 8831, "what": "HoraeDB's gRPC", "variable": "horaedb_server_addr", "why": "no answer"}
    connections = {"db1": {"tried": 4, "unreached": [closed], "taken": {}}, "db2": ALL_REACHED, "db3": {"tried": 4, "unreached": [closed], "taken": {}}}
    surveys = {"db1": replace(HEALTHY, swap_bytes=2**30), "db2": HEALTHY, "db3": HEALTHY}
    lines = preflight_text.lines(surveys, connections)
    assert [line.split() for line in lines if line.startswith("db")][3:] == [["db1", "1", "."], ["db2", ".", "."], ["db3", ".", "1"]]
    assert [(finding.severity, finding.host) for finding in preflight_text.findings(surveys, connections)] == [("error", "db2"), ("warning", "db1")]
    # All hosts, the target included, fail to connect.
    everywhere = {host: {"tried": 4, "unreached": [closed], "taken": {}} for host in surveys}
    assert any(line.startswith("PROBLEM  db2: ") for line in preflight_text.lines(surveys, everywhere))


def test_unexpected_output_raises_value_error() -> None:
    with pytest.raises(ValueError, match="not a shell"):
        parse("not a shell")
