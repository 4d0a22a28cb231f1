"""The states stopped and absent."""

from __future__ import annotations

from typing import Any, Dict, List, Tuple

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import remove
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import Service, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, Refused

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options
from tests.unit.module_utils.service.host_paths import all_paths


def stop(host: FakeHost, check_mode: bool = False, **extra_options: Any) -> Dict[str, Any]:
    return service_run.run(host, options(state="stopped", **extra_options), check_mode)


def test_a_stop_waits_until_the_process_reaches_min_age(host: FakeHost) -> None:
    """The single-member procedure stops the data node. A node that takes back its locks twice within 30 s panics."""
    converge(host, options())
    started = host.systemd.started
    stop(host, min_age=30.0, ready=None)
    assert not host.systemd.pid and host.clock >= started + 30


def test_state_stopped_stops_the_service_and_leaves_it_enabled(host: FakeHost) -> None:
    converge(host, options())
    result = stop(host, ready=None)
    assert result["changed"] and not host.systemd.pid and host.systemd.enabled
    assert stop(host, ready=None)["changed"] is False
    assert stop(host)["changed"] is False, "a stop doesn't wait for readiness"


def test_at_boot_false_disables_the_service_until_its_next_start(host: FakeHost) -> None:
    """A host that got a new disk must not start its daemon on the empty disk at boot."""
    converge(host, options())
    assert stop(host, check_mode=True, ready=None, at_boot=False)["steps"][1:] == ["disable tiny.service", "stop tiny.service"]
    assert stop(host, ready=None, at_boot=False)["changed"]
    assert not host.systemd.pid and not host.systemd.enabled
    assert stop(host, ready=None, at_boot=False)["changed"] is False
    assert converge(host, options())["started"] and host.systemd.enabled
    assert stop(host, ready=None)["changed"] and host.systemd.enabled


def test_a_stop_waits_until_the_shards_are_protected(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """The protection belongs to the same module call as the stop. It also runs if an interrupted run has already stopped the data node."""
    missing: List[str] = []
    pids_at_stop: List[int] = []

    class Protection:
        def before_stop(self, machine) -> None:
            assert machine.systemd.pid

        def poll(self, _elapsed: float) -> Any:
            assert not host.systemd.pid, "the new leader must not receive a heartbeat of the node"
            return missing.pop() if missing else None

        def stopped(self) -> None:
            pids_at_stop.append(host.systemd.pid)

    converge(host, options())
    monkeypatch.setattr(service_run, "_until_protected", lambda _protection: Protection())
    missing[:] = ["nobody leads"] * 3
    assert stop(host, protection={"host": "db1"})["changed"]
    assert missing == []
    missing[:] = ["nobody leads"] * 3
    assert stop(host, protection={"host": "db1"})["changed"] is False
    assert missing == []
    assert pids_at_stop == [0, 0], "the locks are revoked after the stop"
    missing[:] = ["nobody leads"] * 1000
    with pytest.raises(Refused, match=r"tiny\.service was stopped, and after 10 s: nobody leads"):
        stop(host, protection={"host": "db1"})


def test_a_slow_stop_protects_the_shards_during_and_after_the_shutdown(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A node that hangs in its shutdown could be forgotten while systemctl waits for it. Its last messages can undo the first protection."""
    moves: List[Tuple[float, bool]] = []

    class Protection:
        def before_stop(self, machine) -> None:
            assert machine.systemd.pid

        def poll(self, _elapsed: float) -> Any:
            moves.append((host.clock - began, bool(host.systemd.pid)))

        def stopped(self) -> None:
            assert not host.systemd.pid, "the locks were revoked while the process was running"

    def sleep(seconds: float) -> None:
        host.clock += seconds
        if host.clock - began >= 20:
            host.systemd.pid = 0

    converge(host, options())
    began = host.clock
    monkeypatch.setattr(service_run, "_until_protected", lambda _protection: Protection())
    host.answers["systemctl"] = CommandResult(0, "", "")
    monkeypatch.setattr(host, "sleep", sleep)
    assert stop(host, protection={"host": "db1"}, ready_timeout=60.0)["changed"]
    assert ["systemctl", "stop", "--no-block", "tiny.service"] in host.commands
    (early, alive_early), (late, alive_late) = moves
    assert alive_early and 4 <= early < 5 and not alive_late and 20 <= late < 21


@pytest.mark.parametrize("kind", [StepKind.MAKE_CURRENT, "vanish"])
def test_an_unknown_removal_step_raises_and_deletes_nothing(host: FakeHost, kind: Any) -> None:
    """The removal must not have a default branch that deletes a path."""
    converge(host, options())
    layout = Layout("tiny", "/opt/tiny")
    with pytest.raises(KeyError):
        remove.carry_out(host, layout, Service(), [Step(kind, "an unknown step", layout.unit)], 0)
    assert host.stat(layout.unit) is not None


def test_absent_removes_only_the_files_that_the_module_created(host: FakeHost) -> None:
    before = all_paths(host)
    converge(host, options())
    host.write("/opt/tiny/precious", b"data", 0o600, "root")
    service_run.run(host, options(state="absent", files=[], links=[]))
    remaining_paths = set(all_paths(host)) - set(before)
    assert remaining_paths == {host.at("/opt/tiny"), host.at("/opt/tiny/precious")}
    assert not host.systemd.pid and not host.systemd.enabled
    assert service_run.run(host, options(state="absent"))["changed"] is False
    host.remove("/opt/tiny/precious")
    assert converge(host, options())["started"]


def test_absent_removes_every_directory_that_the_module_created(host: FakeHost) -> None:
    before = all_paths(host)
    files = [{"path": "/etc/one/two/tiny.conf", "content": "", "mode": "0644", "apply": "none"}, *options()["files"]]
    converge(host, options(files=files))
    assert service_run.run(host, options(state="absent"))["kept"] == []
    assert all_paths(host) == before


def test_absent_keeps_the_files_of_the_operator(host: FakeHost) -> None:
    """The files are next to a link of the module, in place of a link, and at the path of a file that was never deployed."""
    converge(host, options())
    host.remove("/etc/tiny/tiny.toml")
    kept = ["/etc/tiny/tiny.toml", "/etc/tiny/tls.pem", "/etc/never-deployed"]
    for path in kept:
        host.write(path, b"mine", 0o600, "root")
    files = [*options()["files"], {"path": "/etc/never-deployed", "content": "ours", "mode": "0644", "apply": "none"}]
    assert service_run.run(host, options(state="absent", files=files))["kept"] == ["/etc/tiny"]
    assert [host.read(path) for path in kept] == [b"mine"] * 3


def test_absent_finds_its_files_without_their_record(host: FakeHost) -> None:
    converge(host, options())
    host.remove("/opt/tiny/outside.json")
    service_run.run(host, options(state="absent"))
    assert [path for path in all_paths(host) if path.endswith((".conf", ".toml"))] == []
