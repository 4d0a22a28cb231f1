"""Files that were edited or deleted on the host are restored."""

from __future__ import annotations

import pytest

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH, generation_path


@pytest.mark.parametrize("name", ["tiny.toml", "environment", "tinyd", "tiny.service"])
def test_an_edited_file_is_restored_and_the_process_becomes_stale(host: FakeHost, name: str) -> None:
    converge(host, options())
    path = host.file(generation_path(options(), name))
    original = path.read_bytes()
    path.write_bytes(b"edited")
    result = converge(host, options())
    assert path.read_bytes() == original
    assert (result["changed"], result["stale"]) == (True, True)
    assert (converge(host, options())["changed"], converge(host, options())["stale"]) == (False, True)
    pid = host.systemd.pid
    result = converge(host, options(state="restarted"))
    assert result["restarted"] and host.systemd.pid != pid and not result["stale"]
    assert host.read("/opt/tiny/distrusted") is None


def test_an_edited_unit_is_restored(host: FakeHost) -> None:
    converge(host, options())
    path = host.file(UNIT_PATH)
    original = path.read_text()
    path.write_text(original + "Environment=X=1\n")
    result = converge(host, options())
    assert path.read_text() == original
    assert result["stale"] and not host._show().count("NeedDaemonReload=yes")


@pytest.mark.parametrize(
    "path", ["/etc/sysusers.d/tiny.conf", "/etc/tiny/tiny.toml", UNIT_PATH, "/opt/tiny/current", "/opt/tiny/outside.json"]
)
def test_a_deleted_file_is_restored_without_a_restart(host: FakeHost, path: str) -> None:
    converge(host, options())
    pid = host.systemd.pid
    host.remove(path)
    result = converge(host, options())
    assert (result["changed"], result["stale"], host.systemd.pid) == (True, False, pid)
    assert host.stat(path)
    assert converge(host, options())["changed"] is False


def test_a_missing_group_is_created_although_its_sysusers_file_exists(host: FakeHost) -> None:
    """This happened on a host whose first deployment was killed between writing the file and applying it."""
    host.mkdir("/etc/sysusers.d", 0o755, "root")
    host.write("/etc/sysusers.d/tiny.conf", b"u tiny\n", 0o644, "root")
    del host.groups["tiny"]
    converge(host, options())
    assert host.gid("tiny") is not None


def test_wrong_permissions_are_corrected_without_a_restart(host: FakeHost) -> None:
    converge(host, options())
    host.file(generation_path(options(), "tiny.toml")).chmod(0o644)
    result = converge(host, options())
    stat = host.stat(generation_path(options(), "tiny.toml"))
    assert result["changed"] and not result["stale"] and stat and stat.mode == 0o640


def test_a_binary_that_was_copied_back_is_recognised_without_a_restart(host: FakeHost) -> None:
    converge(host, options())
    path = host.at(generation_path(options(), "tinyd"))
    host.copy(path, path, 0o750, "tiny")
    result = converge(host, dict(options(), binary=dict(options()["binary"], path=None)))
    assert result["changed"] and not result["stale"]
    assert converge(host, options())["changed"] is False


def test_files_and_links_that_are_no_longer_wanted_are_removed(host: FakeHost) -> None:
    converge(host, options())
    converge(host, options(files=options()["files"][1:], links=[]))
    assert host.stat("/etc/tmpfiles.d/tiny.conf") is None and host.target("/etc/tiny/tiny.toml") is None
    assert host.stat("/etc/sysusers.d/tiny.conf")


def test_a_lost_manifest_is_written_again_with_the_version(host: FakeHost) -> None:
    """Without the version, a later downgrade couldn't be detected."""
    converge(host, options())
    host.file(generation_path(options(), "manifest.json")).unlink()
    assert converge(host, options())["changed"]
    assert converge(host, options())["after"]["version"] == "tinyd 1.0"
