"""Waiting for a daemon to become ready, and the message if it doesn't."""

from __future__ import annotations

import pathlib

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


def test_a_starting_daemon_is_polled_often_at_first(tmp_path: pathlib.Path) -> None:
    """Otherwise each start would take an extra third of a second, on every host and for every daemon."""

    class SleepRecordingHost(FakeHost):
        def sleep(self, seconds: float) -> None:
            slept.append(seconds)
            super().sleep(seconds)

    slept: list[float] = []
    converge(SleepRecordingHost(tmp_path), options(ready=None))
    assert slept[0] < 0.1 and sorted(slept) == slept and slept[-1] > 0.2, slept
