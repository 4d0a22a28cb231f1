"""Generations and hosts that are refused before the running daemon is affected."""

from __future__ import annotations

import gzip
import posixpath
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import apply
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH


@pytest.mark.parametrize(
    ("program", "answer", "message"),
    [
        ("tinyd", CommandResult(1, "", "./tinyd: /lib/libc.so.6: version `GLIBC_2.35' not found (required by ./tinyd)"), "GLIBC_2.35"),
        ("check", CommandResult(1, "", "tiny.toml:3: unknown key"), "unknown key"),
        ("systemd-analyze", CommandResult(1, "", "/x/tiny.service:3: Unknown section"), "Unknown section"),
    ],
)
def test_a_generation_that_fails_verification_is_not_kept(host: FakeHost, program: str, answer: CommandResult, message: str) -> None:
    first = converge(host, options())
    host.answers[program] = answer
    with pytest.raises(Refused, match=message):
        converge(host, options("a = 2\n", "program 2"))
    assert host.names("/opt/tiny/generations") == [first["generation"]]
    assert host.systemd.running == first["generation"]


@pytest.mark.parametrize("version_output", ["", "true (GNU coreutils) 9.1"])
def test_a_binary_of_another_product_is_refused(host: FakeHost, version_output: str) -> None:
    """Exit status 0 isn't enough: /bin/true was once accepted as the daemon on a serving node."""
    first = converge(host, options(product="TinyD"))
    host.answers["tinyd"] = CommandResult(0, version_output, "")
    with pytest.raises(Refused, match="isn't TinyD: with --version it prints"):
        converge(host, options("a = 2\n", "program 2", product="TinyD"))
    assert host.systemd.running == first["generation"]


def test_systemd_errors_about_other_units_are_ignored(host: FakeHost) -> None:
    host.answers["systemd-analyze"] = CommandResult(1, "", "/etc/systemd/system/other.service:1: Unknown section")
    assert converge(host, options())["started"]


def test_an_uploaded_binary_with_the_wrong_digest_is_refused(host: FakeHost) -> None:
    host.mkdir("/opt/tiny", 0o750, "root")
    host.file("/tmp/sent").write_text("something else")
    with pytest.raises(Refused, match="digest"):
        service_run.run(host, options())
    assert host.names("/opt/tiny/generations") == []


@pytest.mark.parametrize(
    "damage",
    [None, lambda data: data[:-9], lambda data: data[:10] + b"\xff" * 20, lambda data: data[:-8] + bytes(8)],
    ids=["intact", "truncated", "invalid", "wrong checksum"],
)
def test_a_compressed_binary_is_unpacked_unless_it_is_damaged(host, damage):
    host.mkdir("/opt/tiny", 0o750, "root")
    archive = gzip.compress(b"program ") + gzip.compress(b"1")
    host.file("/tmp/sent.gz").write_bytes(damage(archive) if damage else archive)
    module_options = options(binary={**options()["binary"], "path": "/tmp/sent.gz"})
    if damage:
        with pytest.raises(Refused, match="damaged"):
            service_run.run(host, module_options)
        assert host.names("/opt/tiny/generations") == []
    else:
        generation = service_run.run(host, module_options)["running"]
        assert host.read("/opt/tiny/generations/%s/%s" % (generation, module_options["binary"]["name"])) == b"program 1"


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_lack_of_space_is_refused_before_any_change(host: FakeHost, check_mode: bool) -> None:
    host.free_bytes = 4000
    with pytest.raises(Refused, match="has 0.0 MiB free"):
        converge(host, options(space=5000), check_mode)
    assert host.points == 0


def test_staging_is_refused_if_the_data_directory_is_full(host: FakeHost) -> None:
    """Detecting the full disk at the restart is too late, because the daemon may already have been stopped on purpose."""
    converge(host, options())
    points = host.points
    host.free = lambda path: 0 if path == "/srv/data" else host.free_bytes  # type: ignore[method-assign]
    with pytest.raises(Refused, match="/srv/data has"):
        converge(host, options("a = 2\n", paths=["/srv/data"]))
    assert host.points == points
    assert converge(host, options(paths=["/srv/data"]))["changed"] is False, "an up-to-date service needs no free space"


def test_foreign_and_masked_units_are_refused(host: FakeHost) -> None:
    host.write(UNIT_PATH, b"[Service]\nExecStart=/bin/other\n", 0o644, "root")
    with pytest.raises(Refused, match="wasn't installed by this collection"):
        converge(host, options())
    with pytest.raises(Refused, match="wasn't installed by this collection"):
        converge(host, options(state="absent"))
    host.remove(UNIT_PATH)
    host.symlink("/dev/null", UNIT_PATH)
    with pytest.raises(Refused, match="unmask"):
        converge(host, options())


def test_a_regular_file_in_place_of_a_link_is_refused(host: FakeHost) -> None:
    host.mkdir("/etc/tiny", 0o755, "root")
    host.write("/etc/tiny/tiny.toml", b"mine", 0o644, "root")
    with pytest.raises(Refused, match="Move it away"):
        converge(host, options())


def test_an_older_binary_is_refused_unless_the_downgrade_is_allowed(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A changed path can cause a downgrade by accident. The refusal must leave no files behind and keep the daemon running."""
    versions = {"program 1": "tinyd v2.10.0 (simulator)", "program 2": "tinyd v2.9.1"}

    def read_version(_host: Any, desired: Any, directory: str) -> str:
        return versions[(host.read(posixpath.join(directory, desired.binary.name)) or b"").decode()]

    monkeypatch.setattr(apply.verify, "version", read_version)
    first = converge(host, options())
    older = options(program="program 2")
    with pytest.raises(Refused, match=r"2\.9\.1.*2\.10\.0.*horaedb_cluster_allow_downgrade=true"):
        converge(host, older)
    assert converge(host, options())["changed"] is False
    downgraded = converge(host, dict(older, downgrade=True, state="restarted"))
    assert (downgraded["before"], downgraded["after"]) == (
        {"generation": first["generation"], "version": versions["program 1"]},
        {"generation": downgraded["generation"], "version": versions["program 2"]},
    )
    assert converge(host, dict(options(), state="restarted"))["restarted"], "an upgrade needs no permission"
    # The older generation still exists, so nothing has to be staged.
    for check_mode in (True, False):
        with pytest.raises(Refused, match="horaedb_cluster_allow_downgrade=true"):
            converge(host, dict(older, state="restarted"), check_mode)
    assert converge(host, dict(older, state="restarted", downgrade=True))["restarted"]
