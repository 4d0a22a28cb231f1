"""Waiting for a daemon to become ready, and the message if it doesn't."""

from __future__ import annotations

import pathlib
import re
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options


class RestartingHost(FakeHost):
    """A host on which systemd has already restarted the daemon when its crashes are counted. The daemon logs many lines at every start."""

    def _show(self) -> str:
        properties = dict(line.split("=", 1) for line in super()._show().splitlines())
        if self.systemd.crashing and self.systemd.restarts >= 3:
            with self.file("/tmp/tiny.log").open("a") as log:
                log.write("my configuration is long\n" * 30)
            properties.update(
                ActiveState="active",
                SubState="running",
                MainPID=str(self.systemd.pid),
                ExecMainCode="0",
                ExecMainStatus="0",
                Result="success",
            )
        return "".join("%s=%s\n" % item for item in properties.items())


def test_a_crash_is_reported_although_the_next_process_already_runs(tmp_path: pathlib.Path) -> None:
    """The startup messages of the new process must not hide the panic."""
    host = RestartingHost(tmp_path)
    converge(host, options(ready=None))
    result = converge(host, options("crash\n", state="restarted", ready=None))
    assert "died 3 times" in result["msg"] and "exit status 101" in result["msg"]
    assert "boom" in result["msg"] and "my configuration" not in result["msg"]


class NotYetRestartedHost(FakeHost):
    """A host on which systemd hasn't restarted the crashed daemon yet."""

    def _show(self) -> str:
        return re.sub(r"NRestarts=\d+", "NRestarts=0", super()._show())


class NeverRestartingHost(FakeHost):
    """A host on which the old process doesn't end."""

    def _show(self) -> str:
        return re.sub(r"InvocationID=.*", "InvocationID=old", super()._show())


@pytest.mark.parametrize(
    ("host_type", "config", "is_slow"),
    [(FakeHost, "slow\n", True), (RestartingHost, "crash\n", False), (NotYetRestartedHost, "crash\n", False), (NeverRestartingHost, "slow\n", False)],
)
def test_a_longer_timeout_is_only_suggested_if_the_process_did_not_crash(tmp_path, monkeypatch, host_type, config, is_slow) -> None:
    host = host_type(tmp_path)
    converge(host, options(ready=None))
    monkeypatch.setattr(service_run, "_until_ready", lambda _options: SimpleNamespace(poll=lambda _elapsed: "shard 1 is Opening"))
    message = converge(host, options(config, state="restarted", crashes=0))["msg"]
    # The restored version isn't ready either, and has its own reason.
    first_reason = message.split("not ready within")[1]
    assert ("ready_timeout" in first_reason) == is_slow


def test_a_starting_daemon_is_polled_often_at_first(tmp_path: pathlib.Path) -> None:
    """Otherwise each start would take an extra third of a second, on every host and for every daemon."""

    class SleepRecordingHost(FakeHost):
        def sleep(self, seconds: float) -> None:
            slept.append(seconds)
            super().sleep(seconds)

    slept: list[float] = []
    converge(SleepRecordingHost(tmp_path), options(ready=None))
    assert slept[0] < 0.1 and sorted(slept) == slept and slept[-1] > 0.2, slept
