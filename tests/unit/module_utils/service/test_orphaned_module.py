"""A module whose controller has ended must not stop or restart the daemon."""

from __future__ import annotations

import contextlib
import subprocess
import sys

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, generation_of

from tests.unit.helpers.daemon_fakes import FakeHost, Killed, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH


@pytest.mark.parametrize("state", ["restarted", "stopped"])
def test_an_orphaned_module_does_not_stop_the_daemon(host: FakeHost, monkeypatch: pytest.MonkeyPatch, state: str) -> None:
    """The module of a killed run may still be waiting. It must not stop a node that the next run relies on."""
    converge(host, options())
    pid = host.systemd.pid
    monkeypatch.setattr(FakeHost, "orphaned", lambda _self: True)
    with contextlib.suppress(Refused):
        assert converge(host, options("a = 2\n", state=state))["failed"]
    assert host.systemd.pid == pid and host.read("/etc/systemd/system/tiny.service") == (host.systemd.loaded or "").encode()


def test_an_orphaned_module_does_not_restart_the_daemon_for_a_rollback(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """The running generation never became ready. After skipping the restart, the module must not restart the process in its rollback."""
    former = converge(host, options())["running"]
    monkeypatch.setattr(host, "sleep", lambda _seconds: (_ for _ in ()).throw(Killed()))
    with pytest.raises(Killed):
        converge(host, options("never\n", state="restarted"))
    pid = host.systemd.pid
    assert pid and host.systemd.running != former
    monkeypatch.setattr(FakeHost, "orphaned", lambda _self: True)
    assert converge(host, options("a = 2\n", state="restarted"))["failed"]
    assert host.systemd.pid == pid and generation_of((host.read(UNIT_PATH) or b"").decode()) == former


def test_a_module_is_orphaned_once_its_output_is_closed() -> None:
    code = "import time, sys; sys.path[:0] = %r; from %s import TargetHost; host = TargetHost(None); print(host.orphaned(), file=sys.stderr, flush=True); " % (
        sys.path,
        TargetHost.__module__,
    )
    code += "sys.stdin.read(1); print(host.orphaned(), file=sys.stderr)"
    command = [sys.executable, "-c", code]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        assert process.stdin and process.stdout and process.stderr
        assert process.stderr.readline() == "False\n"
        process.stdout.close()
        process.stdin.write("x")
        process.stdin.flush()
        assert process.stderr.readline() == "True\n"
