"""Starts that fail: the rollback, and its limits."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import generation_of

from tests.unit.helpers.daemon_fakes import UNIT, FakeHost, FakeWait, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH, generation_path


@pytest.mark.parametrize("config", ["crash\n", "never\n"])
def test_a_generation_that_never_becomes_ready_is_rolled_back(host: FakeHost, config: str) -> None:
    first = converge(host, options())
    before = host.read(UNIT_PATH)
    began = host.clock
    result = converge(host, options(config, state="restarted"))
    assert (result["failed"], result["rolled_back"], result["running"]) == (True, True, first["generation"])
    assert host.read(UNIT_PATH) == before
    assert result["current"] == first["generation"] and result["staged"] is None
    assert host.stat(generation_path(options(config), "tiny.toml")), "the failed generation is kept for inspection"
    assert first["generation"] in result["msg"]
    if config == "crash\n":
        assert "died 3 times" in result["msg"] and "exit status 101" in result["msg"] and "boom" in result["msg"]
        # The message includes the failed readiness check, because the log may not reveal a firewall.
        assert "; 127.0.0.1:7070 accepts no connection" in result["msg"]
        assert host.clock - began < 5, "a crash loop is noticed early"
    else:
        assert "accepts no connection" in result["msg"]
    assert converge(host, options())["changed"] is False


def test_a_first_start_that_fails_is_stopped_and_disabled(host: FakeHost) -> None:
    for _attempt in range(2):
        result = converge(host, options("crash\n"))
        assert (result["failed"], result["rolled_back"], result["running"]) == (True, False, None)
        assert "stopped and disabled" in result["msg"]
        assert not host.systemd.enabled and not host.systemd.crashing
    assert converge(host, options())["started"], "a corrected configuration starts"


def test_a_rollback_returns_to_the_former_install_directory(host: FakeHost) -> None:
    former = converge(host, options())
    result = converge(host, options("crash\n", root="/opt/other", state="restarted"))
    assert (result["failed"], result["rolled_back"], result["running"]) == (True, True, former["running"])
    assert host.systemd.enabled and host.systemd.pid
    assert converge(host, options(root="/opt/other", state="restarted"))["restarted"]


def test_there_is_no_rollback_to_a_former_data_directory(host: FakeHost) -> None:
    """A daemon may start slowly after its data was moved. A rollback would run it on the old data and lose everything written since."""
    unit_template = UNIT.replace("User=tiny", "User=tiny\nReadWritePaths=%s")
    converge(host, options(unit=unit_template % "/var/lib/tiny"))
    # The daemon is stopped while its data is moved.
    host.systemd.pid = 0
    result = converge(host, options("crash\n", unit=unit_template % "/srv/tiny"))
    assert (result["failed"], result["rolled_back"]) == (True, False)
    assert "used another data directory" in result["msg"]
    assert generation_of(host.systemd.loaded) == result["generation"] and host.systemd.enabled


def test_a_known_good_generation_stays_enabled_if_its_start_fails(host: FakeHost) -> None:
    converge(host, options("flaky = 1\n"))
    host.systemd.pid, host.systemd.config = 0, ""
    host.answers["systemctl"] = CommandResult(1, "", "Job for tiny.service failed")
    result = converge(host, options("flaky = 1\n"))
    assert (result["failed"], result["rolled_back"]) == (True, False)
    assert host.systemd.enabled and "no previous version to restore" in result["msg"]


def test_a_failed_rollback_is_reported(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    converge(host, options())
    monkeypatch.setattr(FakeWait, "poll", lambda _self, _elapsed: "the network is gone")
    result = converge(host, options("a = 2\n", state="restarted"))
    assert (result["failed"], result["rolled_back"]) == (True, False)
    assert "either" in result["msg"] and "the network is gone" in result["msg"]
