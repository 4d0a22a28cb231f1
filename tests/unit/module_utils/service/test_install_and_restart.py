"""Installing, starting, staging and restarting a service on a fake host."""

from __future__ import annotations

import posixpath
from types import SimpleNamespace
from typing import Any, Callable, List, Optional, Sequence

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import waits
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import from_options, generation_of

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH, generation_path


def set_dependency(monkeypatch: pytest.MonkeyPatch, poll: Callable[[float], Optional[str]]) -> None:
    """Make `poll` the check of the option start_after."""
    monkeypatch.setattr(waits, "until_ready", lambda _spec, _protection: SimpleNamespace(poll=poll))


def test_a_first_run_installs_enables_and_starts(host: FakeHost) -> None:
    module_options = options()
    result = converge(host, module_options)
    generation = from_options(module_options).generation
    assert (result["changed"], result["started"], result["stale"], result["version"]) == (True, True, False, "tinyd 1.0")
    assert result["running"] == result["current"] == result["generation"] == generation
    assert host.systemd.enabled and host.systemd.pid
    assert host.read("/opt/tiny/current/tiny.toml") == b"a = 1\n"
    assert host.read("/etc/tiny/tiny.toml") is None and host.target("/etc/tiny/tiny.toml") == "/opt/tiny/current/tiny.toml"
    stat = host.stat(generation_path(module_options, "tiny.toml"))
    assert stat and (stat.mode, stat.gid) == (0o640, 600)


def test_a_start_waits_for_its_dependency_after_installing_everything(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A daemon may exit if the daemon that it depends on is missing."""
    module_options = options(start_after={"kind": "leader"})
    installed_at_poll: List[bool] = []

    def poll(_elapsed: float) -> Optional[str]:
        installed_at_poll.append(host.stat(generation_path(module_options, "tiny.toml")) is not None and not host.systemd.pid)
        return None if len(installed_at_poll) > 2 else "nobody leads"

    set_dependency(monkeypatch, poll)
    assert converge(host, module_options)["started"] and host.systemd.pid
    assert installed_at_poll == [True] * 3
    assert converge(host, dict(module_options, state="restarted", force=True))["restarted"]
    assert len(installed_at_poll) == 3, "a restart doesn't wait for the dependency"


def test_the_daemon_starts_even_if_its_dependency_times_out(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a data node would stay down after HoraeMeta is back. If the start fails, the message names the missing dependency."""
    module_options = options(start_after={"kind": "leader"})
    set_dependency(monkeypatch, lambda _elapsed: "nobody leads")
    assert converge(host, module_options)["started"] and host.systemd.pid
    failed = converge(host, options("crash", start_after={"kind": "leader"}, state="restarted"))
    assert "nobody leads" not in failed["msg"], "a restart doesn't wait"
    host.run(["systemctl", "stop", "tiny.service"])
    failed = converge(host, options("crash", start_after={"kind": "leader"}))
    assert failed["failed"] and "10 s" in failed["msg"] and "nobody leads" in failed["msg"]


def test_a_process_that_systemd_starts_during_the_wait_keeps_running(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A data node that came back by itself may already have its shards again."""
    pids: List[int] = []

    def poll(_elapsed: float) -> Optional[str]:
        host.run(["systemctl", "restart", "tiny.service"])
        pids.append(host.systemd.pid)
        return None

    set_dependency(monkeypatch, poll)
    assert converge(host, options(start_after={"kind": "leader"}))["started"]
    assert [host.systemd.pid] == pids


def test_the_group_is_created_before_it_is_needed(host: FakeHost) -> None:
    del host.groups["tiny"]
    assert converge(host, options())["started"]
    stat = host.stat(generation_path(options(), "tiny.toml"))
    assert host.gid("tiny") is not None and stat and stat.gid == host.gid("tiny")


def test_the_former_user_can_reach_its_files_until_the_restart(host: FakeHost) -> None:
    """If the parent directories belonged to the new user, a process that crashes before its planned restart couldn't start again."""
    former = converge(host, options())["running"]
    host.groups["other"] = 601
    assert converge(host, options("a = 2\n", group="other"))["stale"]
    parent_stats = [host.stat(path) for path in ("/opt/tiny", "/opt/tiny/generations")]
    assert [stat and (stat.mode & 0o001, stat.gid) for stat in parent_stats] == [(1, 0), (1, 0)]
    stat = host.stat(posixpath.join("/opt/tiny/generations", former))
    assert stat and (stat.mode & 0o007, stat.gid) == (0, 600)


def test_a_second_run_changes_nothing_and_queries_systemd_once(host: FakeHost) -> None:
    converge(host, options())
    commands: List[List[str]] = []
    run = host.run
    host.run = lambda argv, limit=0: (commands.append(list(argv)), run(argv, limit))[1]  # type: ignore[method-assign]
    points = host.points
    result = converge(host, options())
    assert (result["changed"], result["steps"]) == (False, [])
    assert [argv[:2] for argv in commands] == [["systemctl", "show"]]
    assert host.points == points


def test_a_running_process_is_left_alone_and_the_new_generation_staged(host: FakeHost) -> None:
    first = converge(host, options())
    pid = host.systemd.pid
    result = converge(host, options("a = 2\n"))
    assert (result["changed"], result["stale"], result["running"]) == (True, True, first["generation"])
    assert result["staged"] == result["generation"] != first["generation"]
    assert host.systemd.pid == pid
    assert generation_of((host.read(UNIT_PATH) or b"").decode()) == first["generation"]
    again = converge(host, options("a = 2\n"))
    assert (again["changed"], again["stale"]) == (False, True)


def test_the_same_binary_is_stored_once(host: FakeHost) -> None:
    converge(host, options())
    result = converge(host, dict(options("a = 2\n"), binary=dict(options()["binary"], path=None)))
    old_binary, new_binary = (host.stat(generation_path(options(c), "tinyd")) for c in ("a = 1\n", "a = 2\n"))
    assert result["staged"] and old_binary and new_binary and old_binary.inode == new_binary.inode


def test_state_restarted_activates_the_staged_generation(host: FakeHost) -> None:
    first = converge(host, options())
    converge(host, options("a = 2\n"))
    result = converge(host, options("a = 2\n", state="restarted"))
    assert (result["restarted"], result["stale"], result["staged"]) == (True, False, None)
    assert result["running"] == result["current"] == result["generation"]
    assert result["previous"] == first["generation"]
    assert converge(host, options("a = 2\n", state="restarted"))["changed"] is False


def test_force_restarts_an_up_to_date_process_once_it_reaches_min_age(host: FakeHost) -> None:
    converge(host, options())
    pid, started = host.systemd.pid, host.systemd.started
    host.clock += 10
    assert converge(host, options(state="restarted", force=True, min_age=30.0))["restarted"]
    assert host.systemd.pid != pid and host.systemd.started >= started + 30


def test_going_back_to_an_earlier_config_drops_the_staged_one(host: FakeHost) -> None:
    converge(host, options())
    converge(host, options("a = 2\n"))
    result = converge(host, options())
    assert (result["changed"], result["staged"], result["stale"]) == (True, None, False)


def test_a_failed_service_is_started_from_the_new_generation(host: FakeHost) -> None:
    converge(host, options())
    host.systemd.pid = 0
    result = converge(host, options("a = 2\n"))
    assert result["started"] and result["running"] == result["generation"] and result["staged"] is None


def test_a_process_that_dies_while_its_successor_is_staged_is_replaced(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A daemon in a crash loop can be alive at the moment of the inspection. The rolling restart would later find no process to restart."""
    old = converge(host, options())["generation"]
    run = host.run

    def crash_during_verification(argv: Sequence[str], limit: float = 0) -> CommandResult:
        host.systemd.crashing = host.systemd.crashing or "--version" in argv
        return run(argv, limit)

    monkeypatch.setattr(host, "run", crash_during_verification)
    result = converge(host, options("a = 2\n"), with_diff=True)
    assert result["generation"] != old
    assert (result["running"], result["current"], result["stale"], result["started"]) == (result["generation"], result["generation"], False, True)
    assert "stage generation %s" % result["generation"] in result["steps"] and "start tiny.service" in result["steps"]
    assert result["before"]["generation"] == old and result["diff"]


def test_old_generations_are_pruned(host: FakeHost) -> None:
    for number in range(8):
        converge(host, options("a = %d\n" % number, state="restarted", keep=2))
    kept = host.names("/opt/tiny/generations")
    expected = {from_options(options("a = %d\n" % n)).generation for n in (4, 5, 6, 7)}
    assert set(kept) == expected


def test_the_restart_protection_runs_before_a_restart_but_not_a_start(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """The protection waits for the moment that limits the outage of a data node. A node that is already down must not wait."""
    pids: List[int] = []

    def before_restart(clock: Any) -> None:
        assert clock is host
        pids.append(host.systemd.pid)

    monkeypatch.setattr(service_run, "_before_restart", lambda _options: before_restart)
    converge(host, options())
    assert pids == []
    pid = host.systemd.pid
    converge(host, options("a = 2\n", state="restarted"))
    assert pids == [pid], "the protection runs once, before the process is stopped"
