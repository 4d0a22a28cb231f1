"""Verification of binaries and units, and the explanations of errors from the kernel and the loader."""

from __future__ import annotations

import contextlib
import grp
import os
import pathlib
import pwd
import subprocess
import time
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import verify
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CANNOT_RUN, TIMED_OUT, CommandResult, TargetHost
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, from_options
from ansible_collections.horaedb.cluster.plugins.module_utils.service.verify import explain, refuse_downgrade
from ansible_collections.horaedb.cluster.plugins.module_utils.service.version import version_text
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import service_unit

from tests.unit.helpers.daemon_fakes import FakeHost, options

PATH = "/opt/tiny/generations/.new-1/tinyd"


@pytest.mark.parametrize(
    ("result", "noexec", "message"),
    [
        (CommandResult(1, "", PATH + ": libc.so.6: version `GLIBC_2.35' not found"), False, "built for a newer system (GLIBC_2.35)"),
        (
            CommandResult(127, "", "tinyd: error while loading shared libraries: liblzma.so.5: cannot open shared object file"),
            False,
            "has liblzma.so.5",
        ),
        (CommandResult(CANNOT_RUN, "", PATH + ": Exec format error"), False, "another architecture than x86_64"),
        (CommandResult(CANNOT_RUN, "", PATH + ": Permission denied"), True, "mounted noexec"),
        (CommandResult(CANNOT_RUN, "", PATH + ": Permission denied"), False, "service user"),
        (CommandResult(CANNOT_RUN, "", PATH + ": No such file or directory"), False, "different C library"),
        (CommandResult(TIMED_OUT, "", ""), False, "timed out after 20 s"),
        (CommandResult(3, "", ""), False, "exit status 3: it printed nothing"),
    ],
)
def test_a_binary_that_cannot_run_is_explained(result: CommandResult, noexec: bool, message: str) -> None:
    explained = explain(result, PATH, lambda _path: noexec, "x86_64")
    assert message in explained
    assert noexec or ".new-1" not in explained, "the temporary path must not be shown"


def write_program(folder: pathlib.Path, content: str) -> str:
    (folder / "tinyd").write_text(content)
    (folder / "tinyd").chmod(0o755)
    return str(folder / "tinyd")


def run_version(path: str, limit: float = 10) -> CommandResult:
    return TargetHost(None).run_as("no-such-user", "no-such-group", [path, "--version"], limit)


def test_run_as_returns_the_exit_status_and_both_streams(tmp_path: pathlib.Path) -> None:
    assert run_version(write_program(tmp_path, '#!/bin/sh\necho "$1"; echo problem >&2; exit 4\n')) == CommandResult(4, "--version\n", "problem\n")


def test_a_program_runs_as_the_service_user_with_python_3_8(monkeypatch: pytest.MonkeyPatch) -> None:
    assert os.geteuid() == 0, "only root can change the user: run this test as root"

    class Popen(subprocess.Popen):
        def __init__(self, argv: Any, **options: Any) -> None:
            assert not {"user", "group", "extra_groups", "umask"} & set(options), "Python 3.8 doesn't have these arguments"
            super().__init__(argv, **options)

    monkeypatch.setattr(subprocess, "Popen", Popen)
    nobody, nogroup = pwd.getpwnam("nobody"), grp.getgrgid(pwd.getpwnam("nobody").pw_gid)
    result = TargetHost(None).run_as(nobody.pw_name, nogroup.gr_name, ["sh", "-c", "id -u; id -g; id -G"], 10)
    assert result.out.split() == [str(nobody.pw_uid), str(nogroup.gr_gid), str(nogroup.gr_gid)]


def test_a_file_without_an_executable_format_never_runs_in_a_shell(tmp_path: pathlib.Path) -> None:
    assert run_version(write_program(tmp_path, "touch %s/harm\n" % tmp_path)) == CommandResult(CANNOT_RUN, "", "%s/tinyd: Exec format error" % tmp_path)
    assert not (tmp_path / "harm").exists()


def test_a_missing_loader_is_reported_as_a_missing_file(tmp_path: pathlib.Path) -> None:
    assert run_version(write_program(tmp_path, "#!/no/such/loader\n")).err.endswith("tinyd: No such file or directory")


def test_a_program_that_hangs_is_killed_with_its_children(tmp_path: pathlib.Path) -> None:
    began = time.monotonic()
    assert run_version(write_program(tmp_path, "#!/bin/sh\nsleep 60\n"), limit=0.2) == CommandResult(TIMED_OUT, "", "")
    assert time.monotonic() - began < 10


@pytest.mark.parametrize(
    ("new", "old", "older"),
    [
        ("HoraeDB 2.1.0", "HoraeDB 2.1.0", False),
        ("v2.1.1", "v2.1.0", False),
        ("2.10.0", "2.9.9", False),
        ("2.9.9", "2.10.0", True),
        ("horaedb-server 2.0.0 (rustc 1.77.0)", "horaedb-server 2.1.0 (rustc 1.70.0)", True),
        ("", "2.1.0", False),
        ("nightly-20261101", "2.1.0", False),
        ("2.1.0", "", False),
    ],
)
def test_versions_are_compared_by_their_numbers(new: str, old: str, older: bool) -> None:
    """2.10 is newer than 2.9, other numbers in the line are ignored, and an unknown version never counts as older."""
    with pytest.raises(Refused) if older else contextlib.nullcontext():
        refuse_downgrade("tiny", new, old)


@pytest.mark.parametrize(
    ("version_output", "expected"),
    [
        ("HoraeMeta Server\nGit commit:\nGit branch:\nBuild date:", "HoraeMeta Server, no version in the build (sha256 0123456789ab)"),
        ("HoraeMeta Server \nGit commit: 5a1e9b2\nGit branch: \nBuild date:", "HoraeMeta Server\nGit commit: 5a1e9b2"),
        ("HoraeDB Server\nHoraeDB version: 2.1.0\nGit branch: ", "HoraeDB Server\nHoraeDB version: 2.1.0"),
        ("tinyd 1.0", "tinyd 1.0"),
        ("tinyd", "tinyd"),
        ("Build date:", "no version in the build (sha256 0123456789ab)"),
        ("", ""),
    ],
)
def test_a_build_without_a_version_is_identified_by_its_digest(version_output: str, expected: str) -> None:
    assert version_text(version_output, "0123456789abcdef") == expected


def verify_unit_with_warning(host: FakeHost, line: str, message: str, status: int = 0) -> None:
    """Verify a unit with one line from the operator, while systemd-analyze reports `message` for `line`."""
    text = service_unit("A daemon", "tiny", "tiny", "@dir@/tinyd", extra={"MemoryMax": "8GB"})
    number = text.splitlines().index(line) + 1
    host.answers["systemd-analyze"] = CommandResult(status, "", "/opt/tiny/generations/.new-1/verify/tiny.service:%d: %s" % (number, message))
    verify.unit(host, from_options(options(unit=text)), "/opt/tiny/generations/.new-1")


@pytest.mark.parametrize(
    "message", ["Invalid memory limit '8GB', ignoring: Invalid argument", "Unknown key 'MemoryMax' in section [Service], ignoring."]
)
def test_a_service_option_that_systemd_would_ignore_is_refused(host: FakeHost, message: str) -> None:
    """systemd-analyze exits with 0 in this case, so a wrong line in horaedb_service_options would silently have no effect."""
    with pytest.raises(Refused, match="would ignore MemoryMax=8GB .*, ignoring.* such as horaedb_service_options"):
        verify_unit_with_warning(host, "MemoryMax=8GB", message)


@pytest.mark.parametrize("status", [0, 1])
def test_a_sandbox_setting_that_systemd_does_not_support_is_accepted(host: FakeHost, status: int) -> None:
    """Otherwise nothing could be deployed on a host whose systemd is older than one of the sandbox settings."""
    verify_unit_with_warning(host, "ProtectProc=invisible", "Unknown key 'ProtectProc' in section [Service], ignoring.", status)


def test_a_service_option_that_systemd_only_warns_about_is_accepted(host: FakeHost) -> None:
    verify_unit_with_warning(host, "MemoryMax=8GB", "Special user nobody configured, this is not safe!")
