"""The next run converges after a kill or a full disk at any point."""

from __future__ import annotations

import itertools
from typing import Any, Callable, Dict, Iterator, Tuple

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, from_options, generation_of

from tests.unit.helpers.daemon_fakes import PROGRAMS, FakeHost, Killed, converge, options
from tests.unit.module_utils.service.host_paths import UNIT_PATH, all_paths, generation_path


def assert_generations_complete(host: FakeHost) -> None:
    """Assert the invariant that every named generation is complete and that the unit refers to one of them."""
    for name in host.names("/opt/tiny/generations"):
        if not name.startswith("."):
            directory = "/opt/tiny/generations/" + name
            assert inspect.manifest(host, directory).get("generation") == name
            assert {"tinyd", "tiny.toml", "environment", "tiny.service", "manifest.json"} <= set(host.names(directory))
            assert (host.read(directory + "/tinyd") or b"").decode() in PROGRAMS
    unit = host.read(UNIT_PATH)
    if unit is not None:
        assert generation_of(unit.decode()) in host.names("/opt/tiny/generations")


def assert_converged(host: FakeHost, module_options: Dict[str, Any], label: str) -> None:
    result = converge(host, module_options)
    assert (result["changed"], result["steps"]) == (False, []), label
    desired = from_options(module_options)
    assert_generations_complete(host)
    if module_options["state"] == "restarted" or not result["stale"]:
        assert result["running"] == result["current"] == desired.generation, label
        assert (host.read(UNIT_PATH) or b"").decode() == desired.unit, label
        assert host.systemd.loaded == desired.unit, label
    else:
        assert result["staged"] == desired.generation, label
    assert host.systemd.enabled
    assert not [p for p in all_paths(host) if "/.new-" in p or "/.old-" in p], label


Prepare = Callable[[FakeHost], None]


def start_with(config: str = "a = 1\n", **extra_options: Any) -> Prepare:
    return lambda host: converge(host, options(config, **extra_options)) and None


def in_sequence(*prepare: Prepare) -> Prepare:
    return lambda host: [step(host) for step in prepare] and None


def start_and_edit_files(host: FakeHost) -> None:
    converge(host, options())
    host.file(generation_path(options(), "tiny.toml")).write_text("edited")
    host.file(generation_path(options(), "tinyd")).write_text("edited")


def start_and_stop(host: FakeHost) -> None:
    converge(host, options())
    host.systemd.pid = 0


SCENARIOS: Dict[str, Tuple[Prepare, Dict[str, Any]]] = {
    "first start": (lambda _host: None, options()),
    "stage": (start_with(), options("a = 2\n", "program 2")),
    "restart into the staged generation": (in_sequence(start_with(), start_with("a = 2\n")), options("a = 2\n", state="restarted")),
    "stage and restart at once": (start_with(), options("a = 2\n", "program 2", state="restarted")),
    "start from a new generation": (start_and_stop, options("a = 2\n")),
    "restore edited files": (start_and_edit_files, options(state="restarted")),
    "changed files and links": (start_with(), options(files=options()["files"][1:], links=[{"path": "/etc/tiny.d/x", "target": "@current@/x"}])),
    "prune": (in_sequence(start_with(), *(start_with("a = %d\n" % n, state="restarted") for n in (2, 3, 4))), options(state="restarted", keep=0)),
}


def killed_hosts(new_host: Callable[[], FakeHost], prepare: Prepare, module_options: Dict[str, Any], at_least: int) -> Iterator[Tuple[FakeHost, int, str]]:
    """Kill a run at each of its points. Yield the host after the kill, the daemon's pid before the run, and a label for assertions."""
    for point in itertools.count(1):
        host = new_host()
        prepare(host)
        pid = host.systemd.pid
        host.kill_at = host.points + point
        try:
            converge(host, module_options)
            break
        except Killed:
            host.kill_at, host.dead = None, False
        yield host, pid, "point %d" % point
    assert point > at_least


@pytest.mark.parametrize("name", SCENARIOS)
def test_the_next_run_converges_after_a_kill_at_any_point(new_host: Callable[[], FakeHost], name: str) -> None:
    prepare, module_options = SCENARIOS[name]
    for host, pid, label in killed_hosts(new_host, prepare, module_options, at_least=5):
        if name not in ("restore edited files", "prune"):
            assert_generations_complete(host)
        if pid and module_options["state"] == "started":
            assert host.systemd.pid == pid, label
        assert not pid or host.systemd.pid, "%s left a stopped service" % label
        converge(host, module_options)
        assert_converged(host, module_options, label)


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_full_disk_at_any_point_is_reported_and_stops_no_service(new_host: Callable[[], FakeHost], name: str) -> None:
    prepare, module_options = SCENARIOS[name]
    for point in itertools.count(1):
        host = new_host()
        prepare(host)
        pid, running = host.systemd.pid, host.systemd.running
        host.fail_at = fail_at = host.points + point
        try:
            result = converge(host, module_options)
        except (OSError, Refused) as error:
            result = {"failed": True, "msg": str(error)}
        if host.points < fail_at:
            break
        host.fail_at = None
        assert result.get("failed") and "No space left" in result["msg"], "point %d" % point
        if pid:
            assert host.systemd.pid and host.systemd.running in (running, from_options(module_options).generation), "point %d" % point
        converge(host, module_options)
        assert_converged(host, module_options, "point %d" % point)
    assert point > 5


def test_a_kill_during_a_rollback_is_finished_by_the_next_run(new_host: Callable[[], FakeHost]) -> None:
    never_ready = options("never\n", state="restarted")
    for host, _pid, label in killed_hosts(new_host, start_with(), never_ready, at_least=10):
        assert_generations_complete(host)
        result = converge(host, never_ready)
        assert (result["failed"], result["rolled_back"]) == (True, True), label
        assert result["running"] == result["current"] == from_options(options()).generation
        assert converge(host, options())["changed"] is False
