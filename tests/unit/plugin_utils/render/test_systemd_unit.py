"""The systemd units and their supporting files."""

from __future__ import annotations

import pathlib
import subprocess

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import SANDBOX, host_files, service_unit

GOLDEN = pathlib.Path(__file__).parent / "golden"
MINIMAL_OPTIONS = {"description": "A daemon", "user": "u", "group": "g", "command": "@dir@/daemon"}


def section(unit: str, name: str) -> list[str]:
    return unit.split("[%s]\n" % name)[1].split("\n\n")[0].splitlines()


def test_the_unit_matches_the_golden_file() -> None:
    unit = service_unit(
        description="HoraeDB data node of defaultCluster",
        user="horaedb",
        group="horaedb",
        command="@dir@/horaedb-server --config @dir@/horaedb.toml",
        writable=["/var/lib/horaedb", "/fast/wal"],
        log="/var/log/horaedb/horaedb.log",
        after=["horaedb-meta-proxy.service"],
        success_exit_status=[1],
        stop_timeout=31,
        limit_nofile=65537,
        private_users=True,
        extra={"MemoryMax": "8G"},
    )
    assert unit == (GOLDEN / "horaedb.service").read_text(encoding="utf-8")


def test_the_unit_sets_the_generation_and_always_restarts() -> None:
    """HORAE_GENERATION identifies a stale process. HoraeMeta exits with code 0 when it gives up, and restarts must continue after a third crash."""
    unit = service_unit(**MINIMAL_OPTIONS)
    assert "Environment=HORAE_GENERATION=@generation@" in section(unit, "Service")
    assert {"Restart=always", "RestartSec=1s"} <= set(section(unit, "Service"))
    assert "StartLimitIntervalSec=0" in section(unit, "Unit")


def test_output_is_redirected_only_if_a_log_file_is_set() -> None:
    """Stdout can contain secrets, so the log file must not be readable by other users."""
    logged = section(service_unit(**MINIMAL_OPTIONS, log="/var/log/x/x.log"), "Service")
    assert {"StandardOutput=append:/var/log/x/x.log", "StandardError=append:/var/log/x/x.log", "UMask=0027"} <= set(logged)
    assert not [line for line in section(service_unit(**MINIMAL_OPTIONS), "Service") if line.startswith("Standard")]


@pytest.mark.parametrize(("private", "line"), [(True, "PrivateUsers=yes"), (False, "PrivateUsers=no")])
def test_private_users_sets_the_unit_option(private: bool, line: str) -> None:
    assert line in section(service_unit(**MINIMAL_OPTIONS, private_users=private), "Service")


def test_extra_lines_come_last_and_override_the_sandbox() -> None:
    lines = section(service_unit(**MINIMAL_OPTIONS, writable=["/data"], extra={"ProtectHome": "no", "MemoryMax": "1G"}), "Service")
    assert lines[-2:] == ["ProtectHome=no", "MemoryMax=1G"]
    assert "ProtectHome=yes" in SANDBOX


def test_host_files_set_up_user_directories_and_log_rotation() -> None:
    """The order is user, directories, log file. The log file belongs to root so that the daemon can't rewrite it."""
    sysusers, tmpfiles, logrotate, _needrestart = host_files("horaedb", "horae", ["/var/lib/horaedb", "/fast/wal"], "/var/log/horaedb")
    assert [file["apply"] for file in (sysusers, tmpfiles, logrotate)] == ["sysusers", "tmpfiles", "none"]
    assert sysusers["path"] == "/etc/sysusers.d/horaedb.conf"
    assert sysusers["content"] == 'u horae - "horaedb (created by horaedb.cluster)" /var/lib/horaedb\n'
    assert tmpfiles["path"] == "/etc/tmpfiles.d/horaedb.conf"
    assert tmpfiles["content"].splitlines() == [
        "d /var/lib/horaedb 0750 horae horae -",
        "d /fast/wal 0750 horae horae -",
        "d /var/log/horaedb 0750 horae horae -",
        "f /var/log/horaedb/horaedb.log 0640 root horae -",
    ]
    assert logrotate["path"] == "/etc/logrotate.d/horaedb"
    lines = [line.strip() for line in logrotate["content"].splitlines()]
    assert lines[0] == "/var/log/horaedb/horaedb.log {"
    # The daemon keeps its log open, so after a rename it would continue to write to the old file.
    assert {"copytruncate", "su root horae"} <= set(lines)


def test_a_daemon_without_data_uses_its_log_directory_as_home() -> None:
    sysusers, tmpfiles, *_others = host_files("horaedb-meta-proxy", "p", [], "/var/log/p")
    assert sysusers["content"].endswith(" /var/log/p\n")
    assert tmpfiles["content"].splitlines()[0] == "d /var/log/p 0750 p p -"


@pytest.mark.parametrize("unit", ["horaedb.service", "horaedb-meta-proxy.service", "horaemeta.service", "haproxy.service"])
def test_needrestart_leaves_the_daemons_alone(unit: str) -> None:
    """The Perl loop is taken from needrestart."""
    snippets = "".join(host_files(name, "u", [], "/l")[-1]["content"] for name in ("horaedb", "horaemeta"))
    loop = 'my $restart = 1; foreach my $re (keys %%{$nrconf{override_rc}}) { $restart = 0 if "%s" =~ /$re/ } print $restart' % unit
    result = subprocess.run(["perl", "-we", "our %nrconf; " + snippets + loop], capture_output=True, text=True, check=True)
    assert (result.stdout, result.stderr) == ("1" if unit == "haproxy.service" else "0", "")
