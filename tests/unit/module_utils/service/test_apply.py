"""The whole service transaction on a fake host: its effects, and the state after an interruption at any point."""

from __future__ import annotations

import contextlib
import gzip
import json
import pathlib
import posixpath
import subprocess
import sys
from typing import Any, Callable, Dict, Iterator, List, Optional, Sequence, Tuple

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import waits
from ansible_collections.horaedb.cluster.plugins.module_utils.service import apply, inspect, remove
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult, TargetHost
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import Service, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, Refused, from_options, generation_of

from tests.unit.helpers.daemon_fakes import PROGRAMS, UNIT, FakeHost, FakeWait, Killed, converge, options

UNIT_PATH = "/etc/systemd/system/tiny.service"


@pytest.fixture(autouse=True)
def probes(monkeypatch: pytest.MonkeyPatch) -> Iterator[List[FakeHost]]:
    """Direct the readiness probe to the most recently created host."""
    hosts: List[FakeHost] = []
    # These tests write thousands of small files, which needn't survive a power cut.
    monkeypatch.setattr("os.fsync", lambda _descriptor: None)
    monkeypatch.setattr(service_run, "_until_ready", lambda options: FakeWait(hosts[-1]) if options.get("ready") else None)
    yield hosts


@pytest.fixture
def new_host(tmp_path: pathlib.Path, probes: List[FakeHost]) -> Callable[[], FakeHost]:
    def make() -> FakeHost:
        probes.append(FakeHost(tmp_path / str(len(probes))))
        return probes[-1]

    return make


@pytest.fixture
def host(new_host: Callable[[], FakeHost]) -> FakeHost:
    return new_host()


def path_in(wanted: Dict[str, Any], name: str) -> str:
    return posixpath.join(from_options(wanted).directory, name)


# Installing, starting and rolling back


def test_a_first_run_installs_enables_and_starts(host: FakeHost) -> None:
    module_options = options()
    result = converge(host, module_options)
    generation = from_options(module_options).generation
    assert (result["changed"], result["started"], result["stale"], result["version"]) == (True, True, False, "tinyd 1.0")
    assert result["running"] == result["current"] == result["generation"] == generation
    assert host.systemd.enabled and host.systemd.pid
    assert host.read("/opt/tiny/current/tiny.toml") == b"a = 1\n"
    assert host.read("/etc/tiny/tiny.toml") is None and host.target("/etc/tiny/tiny.toml") == "/opt/tiny/current/tiny.toml"
    stat = host.stat(path_in(module_options, "tiny.toml"))
    assert stat and (stat.mode, stat.gid) == (0o640, 600)


def test_a_start_waits_for_its_dependency_after_installing_everything(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A daemon may exit if the daemon that it depends on is missing."""
    module_options = options(start_after={"kind": "leader"})
    installed_at_poll: List[bool] = []

    class Other:
        def poll(self, _elapsed: float) -> Optional[str]:
            installed_at_poll.append(host.stat(path_in(module_options, "tiny.toml")) is not None and not host.systemd.pid)
            return None if len(installed_at_poll) > 2 else "nobody leads"

    monkeypatch.setattr(waits, "until_ready", lambda _spec, _protection: Other())
    assert converge(host, module_options)["started"] and host.systemd.pid
    assert installed_at_poll == [True] * 3
    assert converge(host, dict(module_options, state="restarted", force=True))["restarted"] and len(installed_at_poll) == 3, "a restart isn't to last longer"


def test_the_daemon_starts_even_if_its_dependency_times_out(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a data node would stay down after HoraeMeta is back. If the start fails, the message names the missing dependency."""
    module_options = options(start_after={"kind": "leader"})

    class Other:
        def poll(self, _elapsed: float) -> Optional[str]:
            return "nobody leads"

    monkeypatch.setattr(waits, "until_ready", lambda _spec, _protection: Other())
    assert converge(host, module_options)["started"] and host.systemd.pid
    failed = converge(host, options("crash", start_after={"kind": "leader"}, state="restarted"))
    assert "nobody leads" not in failed["msg"], "a restart doesn't wait"
    host.run(["systemctl", "stop", "tiny.service"])
    failed = converge(host, options("crash", start_after={"kind": "leader"}))
    assert failed["failed"] and "10 s" in failed["msg"] and "nobody leads" in failed["msg"]


def test_a_process_that_systemd_starts_during_the_wait_keeps_running(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A data node that came back by itself may already have its shards again."""
    pids: List[int] = []

    class Other:
        def poll(self, _elapsed: float) -> Optional[str]:
            host.run(["systemctl", "restart", "tiny.service"])
            pids.append(host.systemd.pid)
            return None

    monkeypatch.setattr(waits, "until_ready", lambda _spec, _protection: Other())
    assert converge(host, options(start_after={"kind": "leader"}))["started"]
    assert [host.systemd.pid] == pids


def test_the_group_is_created_before_it_is_needed(host: FakeHost) -> None:
    del host.groups["tiny"]
    assert converge(host, options())["started"]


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
    old_binary, new_binary = (host.stat(path_in(options(c), "tinyd")) for c in ("a = 1\n", "a = 2\n"))
    assert result["staged"] and old_binary and new_binary and old_binary.inode == new_binary.inode


def test_state_restarted_activates_the_staged_generation(host: FakeHost) -> None:
    first = converge(host, options())
    converge(host, options("a = 2\n"))
    result = converge(host, options("a = 2\n", state="restarted"))
    assert (result["restarted"], result["stale"], result["staged"]) == (True, False, None)
    assert result["running"] == result["current"] == result["generation"]
    assert result["previous"] == first["generation"]
    assert converge(host, options("a = 2\n", state="restarted"))["changed"] is False


def test_force_restarts_an_up_to_date_process(host: FakeHost) -> None:
    converge(host, options())
    pid = host.systemd.pid
    assert converge(host, options(state="restarted", force=True))["restarted"]
    assert host.systemd.pid != pid


def test_a_restart_waits_until_the_process_reaches_min_age(host: FakeHost) -> None:
    converge(host, options())
    started = host.systemd.started
    host.clock += 10
    converge(host, options(state="restarted", force=True, min_age=30.0))
    assert host.systemd.started >= started + 30


def test_going_back_to_an_earlier_config_drops_the_staged_one(host: FakeHost) -> None:
    converge(host, options())
    converge(host, options("a = 2\n"))
    result = converge(host, options())
    assert (result["changed"], result["staged"], result["stale"]) == (True, None, False)


@pytest.mark.parametrize("config", ["crash\n", "never\n"])
def test_a_generation_that_never_becomes_ready_is_rolled_back(host: FakeHost, config: str) -> None:
    first = converge(host, options())
    before = host.read(UNIT_PATH)
    began = host.clock
    result = converge(host, options(config, state="restarted"))
    assert (result["failed"], result["rolled_back"], result["running"]) == (True, True, first["generation"])
    assert host.read(UNIT_PATH) == before
    assert result["current"] == first["generation"] and result["staged"] is None
    assert host.stat(path_in(options(config), "tiny.toml")), "the failed generation is kept for a look"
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


def test_a_failed_service_is_started_from_the_new_generation(host: FakeHost) -> None:
    converge(host, options())
    host.systemd.pid = 0
    result = converge(host, options("a = 2\n"))
    assert result["started"] and result["running"] == result["generation"] and result["staged"] is None


def test_a_process_that_dies_while_its_successor_is_staged_is_replaced(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A daemon in a crash loop can be alive at the moment of the inspection. The rolling restart would later find no process to restart."""
    old = converge(host, options())["generation"]
    run = host.run

    def dying(argv: Sequence[str], limit: float = 0) -> CommandResult:
        host.systemd.crashing = host.systemd.crashing or "--version" in argv
        return run(argv, limit)

    monkeypatch.setattr(host, "run", dying)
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


# Verification before use


@pytest.mark.parametrize(
    ("program", "answer", "words"),
    [
        ("tinyd", CommandResult(1, "", "./tinyd: /lib/libc.so.6: version `GLIBC_2.35' not found (required by ./tinyd)"), "GLIBC_2.35"),
        ("check", CommandResult(1, "", "tiny.toml:3: unknown key"), "unknown key"),
        ("systemd-analyze", CommandResult(1, "", "/x/tiny.service:3: Unknown section"), "Unknown section"),
    ],
)
def test_a_generation_that_fails_verification_is_not_kept(host: FakeHost, program: str, answer: CommandResult, words: str) -> None:
    first = converge(host, options())
    host.answers[program] = answer
    with pytest.raises(Refused, match=words):
        converge(host, options("a = 2\n", "program 2"))
    assert host.names("/opt/tiny/generations") == [first["generation"]]
    assert host.systemd.running == first["generation"]


@pytest.mark.parametrize("says", ["", "true (GNU coreutils) 9.1"])
def test_a_binary_of_another_product_is_refused(host: FakeHost, says: str) -> None:
    """Exit status 0 isn't enough: /bin/true was once accepted as the daemon on a serving node."""
    first = converge(host, options(product="TinyD"))
    host.answers["tinyd"] = CommandResult(0, says, "")
    with pytest.raises(Refused, match="isn't TinyD: with --version it prints"):
        converge(host, options("a = 2\n", "program 2", product="TinyD"))
    assert host.systemd.running == first["generation"]


def test_systemd_errors_about_other_units_are_ignored(host: FakeHost) -> None:
    host.answers["systemd-analyze"] = CommandResult(1, "", "/etc/systemd/system/other.service:1: Unknown section")
    assert converge(host, options())["started"]


def test_an_uploaded_binary_with_the_wrong_digest_is_refused(host: FakeHost) -> None:
    host.mkdir("/opt/tiny", 0o750, "root")
    pathlib.Path(host.at("/tmp/sent")).write_text("something else")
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
    pathlib.Path(host.at("/tmp/sent.gz")).write_bytes(damage(archive) if damage else archive)
    wanted = options(binary={**options()["binary"], "path": "/tmp/sent.gz"})
    if damage:
        with pytest.raises(Refused, match="damaged"):
            service_run.run(host, wanted)
        assert host.names("/opt/tiny/generations") == []
    else:
        generation = service_run.run(host, wanted)["running"]
        assert host.read("/opt/tiny/generations/%s/%s" % (generation, wanted["binary"]["name"])) == b"program 1"


# Refusals before anything is touched


@pytest.mark.parametrize(
    ("more", "room", "words"),
    [
        ({"space": 5000}, 4000, "has 0.0 MiB free"),
    ],
)
def test_a_lack_of_space_is_refused_before_any_change(host: FakeHost, more: Dict[str, Any], room: int, words: str) -> None:
    host.room = room
    with pytest.raises(Refused, match=words):
        converge(host, options(**more))
    assert host.points == 0
    with pytest.raises(Refused, match=words):
        converge(host, options(**more), check_mode=True)


def test_staging_is_refused_if_the_data_directory_is_full(host: FakeHost) -> None:
    """Detecting the full disk at the restart is too late, because the daemon may already have been stopped on purpose."""
    converge(host, options())
    points = host.points
    host.free = lambda path: 0 if path == "/srv/data" else host.room  # type: ignore[method-assign]
    with pytest.raises(Refused, match="/srv/data has"):
        converge(host, options("a = 2\n", paths=["/srv/data"]))
    assert host.points == points
    assert converge(host, options(paths=["/srv/data"]))["changed"] is False, "what runs as desired needs none"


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


# Drift


@pytest.mark.parametrize("name", ["tiny.toml", "environment", "tinyd", "tiny.service"])
def test_an_edited_file_is_restored_and_the_process_becomes_stale(host: FakeHost, name: str) -> None:
    converge(host, options())
    path = pathlib.Path(host.at(path_in(options(), name)))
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
    path = pathlib.Path(host.at(UNIT_PATH))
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
    pathlib.Path(host.at(path_in(options(), "tiny.toml"))).chmod(0o644)
    result = converge(host, options())
    stat = host.stat(path_in(options(), "tiny.toml"))
    assert result["changed"] and not result["stale"] and stat and stat.mode == 0o640


def test_a_binary_that_was_copied_back_is_recognised_without_a_restart(host: FakeHost) -> None:
    converge(host, options())
    path = host.at(path_in(options(), "tinyd"))
    host.copy(path, path, 0o750, "tiny")
    result = converge(host, dict(options(), binary=dict(options()["binary"], path=None)))
    assert result["changed"] and not result["stale"]
    assert converge(host, options())["changed"] is False


def test_files_and_links_that_are_no_longer_wanted_are_removed(host: FakeHost) -> None:
    converge(host, options())
    converge(host, options(files=options()["files"][1:], links=[]))
    assert host.stat("/etc/tmpfiles.d/tiny.conf") is None and host.target("/etc/tiny/tiny.toml") is None
    assert host.stat("/etc/sysusers.d/tiny.conf")


# Check mode, diff, secrets


def everything(host: FakeHost) -> List[str]:
    return sorted(str(p) for p in pathlib.Path(host.base).rglob("*"))


def test_check_mode_on_a_fresh_host_predicts_the_steps_and_changes_nothing(host: FakeHost) -> None:
    del host.groups["tiny"]
    before = everything(host)
    predicted = converge(host, options(packages=[{"name": "tinylib", "provides": "/usr/lib/tiny.so"}]), check_mode=True)
    assert (everything(host), host.points, host.systemd.verbs) == (before, 0, [])
    assert predicted["changed"] and predicted["steps"][0] == "install package tinylib"
    host.groups["tiny"] = 600
    assert predicted["steps"][1:] == converge(host, options())["steps"]


def test_check_mode_predicts_the_steps_of_a_restart(host: FakeHost) -> None:
    converge(host, options())
    verbs = list(host.systemd.verbs)
    predicted = converge(host, options("a = 2\n", state="restarted"), check_mode=True)
    assert host.systemd.verbs == verbs
    assert predicted["steps"] == converge(host, options("a = 2\n", state="restarted"))["steps"]


def test_the_diff_shows_changes_and_masks_secrets(host: FakeHost) -> None:
    converge(host, options('key_secret = "canary1"\nnote = "x"\n', environment={"DB_PASSWORD": "canary2", "A": "1"}))
    module_options = options('key_secret = "canary3"\nnote = "canary4"\n', environment={"DB_PASSWORD": "canary2", "A": "2"}, secrets=["canary4"])
    result = converge(host, module_options, with_diff=True)
    output = json.dumps(result)
    assert "canary" not in output
    by_name = {entry["after_header"]: entry for entry in result["diff"]}
    assert by_name["/opt/tiny/current/environment"]["after"] == 'A="2"\nDB_PASSWORD="********"\n'
    assert "/opt/tiny/current/tiny.service" not in by_name, "the name of the generation alone is no difference"


def test_a_changed_secret_alone_appears_as_a_difference(host: FakeHost) -> None:
    converge(host, options('password = "canary1"\n'))
    entry = converge(host, options('password = "canary2"\n'), with_diff=True)["diff"][0]
    assert entry["before"] != entry["after"] and "canary" not in json.dumps(entry)


def test_the_diff_of_a_secret_file_has_no_content(host: FakeHost) -> None:
    for password in ("canary1", "canary2"):
        module_options = options(state="restarted")
        module_options["configs"].append({"name": "users.csv", "content": "app,%s\n" % password, "secret": True})
        result = converge(host, module_options, with_diff=True)
        assert "/opt/tiny/current/users.csv" in json.dumps(result["diff"]) and "canary" not in json.dumps(result)


def test_a_changed_proxy_password_is_detected_and_masked(host: FakeHost) -> None:
    """--check --diff must not print the password in a proxy URL, but files must be compared by their unmasked texts."""
    first, second = (options(environment={"HTTPS_PROXY": "http://tiny:%s@proxy:3128" % word}) for word in ("canary1", "canary2"))
    before = converge(host, first)
    result = converge(host, second, check_mode=True, with_diff=True)
    [entry] = [entry for entry in result["diff"] if entry["after_header"] == "/opt/tiny/current/environment"]
    assert entry["before"] == 'HTTPS_PROXY="http://********@proxy:3128"\n'
    assert entry["after"] == entry["before"] + "# (the difference is in a masked value)\n"
    assert "canary" not in json.dumps(result) and result["generation"] != before["generation"]


def test_the_log_of_a_crash_is_shown_without_secrets(host: FakeHost) -> None:
    converge(host, options())
    result = converge(host, options('crash\nkey_secret = "canary1"\nplain = "canary2"\n', state="restarted", secrets=["canary2"]))
    assert "boom" in result["msg"] and "key_secret" in result["msg"] and "canary" not in json.dumps(result)


def test_a_lost_manifest_is_written_again_with_the_version(host: FakeHost) -> None:
    """Without the version, a later downgrade couldn't be detected."""
    converge(host, options())
    pathlib.Path(host.at(path_in(options(), "manifest.json"))).unlink()
    assert converge(host, options())["changed"]
    assert converge(host, options())["after"]["version"] == "tinyd 1.0"


# Restarting the current generation (state rerun)


def test_rerun_restarts_the_current_generation_and_keeps_changes_pending(host: FakeHost) -> None:
    """A repair must neither wait for a failed upgrade nor activate it."""
    converge(host, options())
    generation = from_options(options()).generation
    pending = options("b = 2\n")
    converge(host, pending)
    before = host.systemd.serial
    result = service_run.run(host, dict(pending, state="rerun"))
    assert result["changed"] and result["restarted"] and host.systemd.serial != before
    assert result["running"] == generation and host.systemd.running == generation
    assert converge(host, pending)["stale"], "what is pending stays pending"


def test_rerun_calls_the_restart_protection_before_restarting(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A data node that is stopped while its shard locks are renewed late panics when it starts."""
    serials: List[int] = []
    converge(host, options())
    before = host.systemd.serial
    monkeypatch.setattr(service_run, "_before_restart", lambda _options: lambda _clock: serials.append(host.systemd.serial))
    service_run.run(host, options(state="rerun"))
    assert serials == [before] and host.systemd.serial != before


def test_rerun_waits_for_min_age_first_and_measures_silence_from_the_restart(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise the wait for min_age would miss the moment that the protection chose. It could also count as silence, which moves the leadership."""
    protection_times: List[float] = []
    poll_times: List[float] = []

    class Back:
        def poll(self, elapsed: float) -> None:
            poll_times.append(elapsed)

    converge(host, options())
    began = host.systemd.started

    def before_restart(clock: Any) -> None:
        protection_times.append(clock.monotonic())
        clock.sleep(5)

    monkeypatch.setattr(service_run, "_before_restart", lambda _options: before_restart)
    monkeypatch.setattr(service_run, "_until_ready", lambda _options: Back())
    service_run.run(host, options(state="rerun", min_age=30.0))
    assert protection_times == [began + 30] and host.systemd.started == began + 35
    assert poll_times[0] < 1


def test_rerun_stops_nothing_if_the_controller_ends_during_the_wait(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A run that was killed while waiting for the right moment must not restart the daemon during the next run."""
    controller_ended: List[bool] = []
    converge(host, options())
    pid = host.systemd.pid
    monkeypatch.setattr(FakeHost, "orphaned", lambda _self: bool(controller_ended))
    monkeypatch.setattr(service_run, "_before_restart", lambda _options: lambda _clock: controller_ended.append(True))
    with pytest.raises(Refused, match="requested the restart has ended"):
        service_run.run(host, options(state="rerun"))
    assert host.systemd.pid == pid


def test_rerun_in_check_mode_only_reports_the_restart(host: FakeHost) -> None:
    converge(host, options())
    before = host.systemd.serial
    assert service_run.run(host, options(state="rerun"), check_mode=True)["steps"][-1] == "restart tiny.service as it runs"
    assert host.systemd.serial == before


def test_rerun_refuses_a_service_that_was_never_deployed(host: FakeHost) -> None:
    with pytest.raises(Refused, match=r"tiny\.service isn't deployed on this host"):
        service_run.run(host, options(state="rerun"))


def test_a_daemon_that_is_not_ready_after_rerun_keeps_running(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    class Never:
        def poll(self, _elapsed: float) -> Any:
            return "it has no shards"

    converge(host, options())
    monkeypatch.setattr(service_run, "_until_ready", lambda options: Never() if options.get("ready") else None)
    with pytest.raises(Refused, match=r"current version.*it has no shards.*systemd"):
        service_run.run(host, options(state="rerun"))
    assert host.systemd.pid


# Stopping and removing


def test_a_stop_waits_until_the_process_reaches_min_age(host: FakeHost) -> None:
    """The single-member procedure stops the data node. A node that takes back its locks twice within 30 s panics."""
    converge(host, options())
    started = host.systemd.started
    service_run.run(host, options(state="stopped", min_age=30.0, ready=None))
    assert not host.systemd.pid and host.clock >= started + 30


def test_state_stopped_stops_the_service_and_leaves_it_enabled(host: FakeHost) -> None:
    converge(host, options())
    result = service_run.run(host, options(state="stopped", ready=None))
    assert result["changed"] and not host.systemd.pid and host.systemd.enabled
    assert service_run.run(host, options(state="stopped", ready=None))["changed"] is False
    assert service_run.run(host, options(state="stopped"))["changed"] is False, "and doesn't wait for what only a running daemon has"


def test_at_boot_false_disables_the_service_until_its_next_start(host: FakeHost) -> None:
    """A host that got a new disk must not start its daemon on the empty disk at boot."""
    converge(host, options())
    assert service_run.run(host, options(state="stopped", ready=None, at_boot=False), check_mode=True)["steps"][1:] == [
        "disable tiny.service",
        "stop tiny.service",
    ]
    assert service_run.run(host, options(state="stopped", ready=None, at_boot=False))["changed"]
    assert not host.systemd.pid and not host.systemd.enabled
    assert service_run.run(host, options(state="stopped", ready=None, at_boot=False))["changed"] is False
    assert converge(host, options())["started"] and host.systemd.enabled
    assert service_run.run(host, options(state="stopped", ready=None))["changed"] and host.systemd.enabled


def test_a_stop_waits_until_the_shards_are_protected(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """The protection belongs to the same module call as the stop. It also runs if an interrupted run has already stopped the data node."""
    missing: List[str] = []
    pids_at_stop: List[int] = []

    class Away:
        def poll(self, _elapsed: float) -> Any:
            assert not host.systemd.pid, "protected before it was stopped, it would still be heard by the new leader"
            return missing.pop() if missing else None

        def stopped(self) -> None:
            pids_at_stop.append(host.systemd.pid)

    converge(host, options())
    monkeypatch.setattr(service_run, "_until_protected", lambda _protection: Away())
    missing[:] = ["nobody leads"] * 3
    assert service_run.run(host, options(state="stopped", protection={"host": "db1"}))["changed"]
    assert missing == []
    missing[:] = ["nobody leads"] * 3
    assert service_run.run(host, options(state="stopped", protection={"host": "db1"}))["changed"] is False
    assert missing == []
    assert pids_at_stop == [0, 0], "its locks are ended once it is dead"
    missing[:] = ["nobody leads"] * 1000
    with pytest.raises(Refused, match=r"tiny\.service was stopped, and after 10 s: nobody leads"):
        service_run.run(host, options(state="stopped", protection={"host": "db1"}))


def test_a_slow_stop_protects_the_shards_during_and_after_the_shutdown(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A node that hangs in its shutdown could be forgotten while systemctl waits for it. Its last messages can undo the first protection."""
    moves: List[Tuple[float, bool]] = []

    class Away:
        def poll(self, _elapsed: float) -> Any:
            moves.append((host.clock - began, bool(host.systemd.pid)))

        def stopped(self) -> None:
            assert not host.systemd.pid, "its locks were ended under a living process"

    def systemctl(_verb: str) -> CommandResult:
        return CommandResult(0, "", "")

    def sleep(seconds: float) -> None:
        host.clock += seconds
        if host.clock - began >= 20:
            host.systemd.pid = 0

    converge(host, options())
    began = host.clock
    monkeypatch.setattr(service_run, "_until_protected", lambda _protection: Away())
    monkeypatch.setattr(host, "_systemctl", systemctl)
    monkeypatch.setattr(host, "sleep", sleep)
    assert service_run.run(host, options(state="stopped", protection={"host": "db1"}, ready_timeout=60.0))["changed"]
    assert ["systemctl", "stop", "--no-block", "tiny.service"] in host.commands
    (early, alive), (late, still_alive) = moves
    assert alive and 4 <= early < 5 and not still_alive and 20 <= late < 21


@pytest.mark.parametrize("do", [StepKind.SETTLE, "vanish"])
def test_an_unknown_removal_step_raises_and_deletes_nothing(host: FakeHost, do: Any) -> None:
    """The removal must not have a default branch that deletes a path."""
    converge(host, options())
    layout = Layout("tiny", "/opt/tiny")
    with pytest.raises(KeyError):
        remove.carry_out(host, layout, Service(), [Step(do, "words", layout.unit)], 0)
    assert host.stat(layout.unit) is not None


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
    assert pids == [pid], "still running when it was asked, and asked once"


def test_an_older_binary_is_refused_unless_the_downgrade_is_allowed(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A changed path can cause a downgrade by accident. The refusal must leave no files behind and keep the daemon running."""
    versions = {"program 1": "tinyd v2.10.0 (simulator)", "program 2": "tinyd v2.9.1"}

    def version(_host: Any, wanted: Any, directory: str) -> str:
        return versions[(host.read(posixpath.join(directory, wanted.binary.name)) or b"").decode()]

    monkeypatch.setattr(apply.verify, "version", version)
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
    assert converge(host, dict(options(), state="restarted"))["restarted"], "the way up needs no permission"
    # The older generation still exists, so nothing has to be staged.
    for check_mode in (True, False):
        with pytest.raises(Refused, match="horaedb_cluster_allow_downgrade=true"):
            converge(host, dict(older, state="restarted"), check_mode)
    assert converge(host, dict(older, state="restarted", downgrade=True))["restarted"]


def test_absent_removes_only_the_files_that_the_module_created(host: FakeHost) -> None:
    before = everything(host)
    converge(host, options())
    host.write("/opt/tiny/precious", b"data", 0o600, "root")
    service_run.run(host, options(state="absent", files=[], links=[]))
    left = set(everything(host)) - set(before)
    assert left == {host.at("/opt/tiny"), host.at("/opt/tiny/precious")}
    assert not host.systemd.pid and not host.systemd.enabled
    assert service_run.run(host, options(state="absent"))["changed"] is False
    host.remove("/opt/tiny/precious")
    assert converge(host, options())["started"]


def test_absent_removes_every_directory_that_the_module_created(host: FakeHost) -> None:
    before = everything(host)
    files = [{"path": "/etc/one/two/tiny.conf", "content": "", "mode": "0644", "apply": "none"}, *options()["files"]]
    converge(host, options(files=files))
    assert service_run.run(host, options(state="absent"))["kept"] == []
    assert everything(host) == before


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
    assert [path for path in everything(host) if path.endswith((".conf", ".toml"))] == []


# Interruption at every point


def whole(host: FakeHost) -> None:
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


Prepare = Callable[[FakeHost], None]


def started(config: str = "a = 1\n", **more: Any) -> Prepare:
    return lambda host: converge(host, options(config, **more)) and None


def both(*prepare: Prepare) -> Prepare:
    return lambda host: [p(host) for p in prepare] and None


def edited(host: FakeHost) -> None:
    converge(host, options())
    pathlib.Path(host.at(path_in(options(), "tiny.toml"))).write_text("edited")
    pathlib.Path(host.at(path_in(options(), "tinyd"))).write_text("edited")


def stopped(host: FakeHost) -> None:
    converge(host, options())
    host.systemd.pid = 0


SCENARIOS: Dict[str, Tuple[Prepare, Dict[str, Any]]] = {
    "first start": (lambda _host: None, options()),
    "stage": (started(), options("a = 2\n", "program 2")),
    "roll": (both(started(), started("a = 2\n")), options("a = 2\n", state="restarted")),
    "stage and roll at once": (started(), options("a = 2\n", "program 2", state="restarted")),
    "start from a new generation": (stopped, options("a = 2\n")),
    "mend": (edited, options(state="restarted")),
    "other files": (started(), options(files=options()["files"][1:], links=[{"path": "/etc/tiny.d/x", "target": "@current@/x"}])),
    "prune": (both(started(), *(started("a = %d\n" % n, state="restarted") for n in (2, 3, 4))), options(state="restarted", keep=0)),
}


@pytest.mark.parametrize("name", SCENARIOS)
def test_the_next_run_converges_after_a_kill_at_any_point(new_host: Callable[[], FakeHost], name: str) -> None:
    prepare, module_options = SCENARIOS[name]
    points = 0
    while True:
        points += 1
        host = new_host()
        prepare(host)
        pid = host.systemd.pid
        host.kill_at = host.points + points
        try:
            converge(host, module_options)
            break
        except Killed:
            host.kill_at, host.dead = None, False
        if name not in ("mend", "prune"):
            whole(host)
        if pid and module_options["state"] == "started":
            assert host.systemd.pid == pid, "point %d" % points
        assert not pid or host.systemd.pid, "point %d left a stopped service" % points
        converge(host, module_options)
        assert_as_desired(host, module_options, "point %d" % points)
    assert points > 5


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_full_disk_at_any_point_is_reported_and_stops_no_service(new_host: Callable[[], FakeHost], name: str) -> None:
    prepare, module_options = SCENARIOS[name]
    points = 0
    while True:
        points += 1
        host = new_host()
        prepare(host)
        pid, running = host.systemd.pid, host.systemd.running
        host.fail_at = fail_at = host.points + points
        try:
            result = converge(host, module_options)
        except (OSError, Refused) as error:
            result = {"failed": True, "msg": str(error)}
        if host.points < fail_at:
            break
        host.fail_at = None
        assert result.get("failed") and "No space left" in result["msg"], "point %d" % points
        if pid:
            assert host.systemd.pid and host.systemd.running in (running, from_options(module_options).generation), "point %d" % points
        converge(host, module_options)
        assert_as_desired(host, module_options, "point %d" % points)
    assert points > 5


def test_a_kill_during_a_rollback_is_finished_by_the_next_run(new_host: Callable[[], FakeHost]) -> None:
    points = 0
    while True:
        points += 1
        host = new_host()
        first = converge(host, options())
        host.kill_at = host.points + points
        try:
            converge(host, options("never\n", state="restarted"))
            break
        except Killed:
            host.kill_at, host.dead = None, False
        whole(host)
        result = converge(host, options("never\n", state="restarted"))
        assert (result["failed"], result["rolled_back"]) == (True, True), "point %d" % points
        assert result["running"] == first["generation"] == result["current"]
        assert converge(host, options())["changed"] is False
    assert points > 10


def assert_as_desired(host: FakeHost, wanted: Dict[str, Any], when: str) -> None:
    result = converge(host, wanted)
    assert (result["changed"], result["steps"]) == (False, []), when
    desired = from_options(wanted)
    whole(host)
    if wanted["state"] == "restarted" or not result["stale"]:
        assert result["running"] == result["current"] == desired.generation, when
        assert (host.read(UNIT_PATH) or b"").decode() == desired.unit, when
        assert host.systemd.loaded == desired.unit, when
    else:
        assert result["staged"] == desired.generation, when
    assert host.systemd.enabled
    assert not [p for p in everything(host) if "/.new-" in p or "/.old-" in p], when
