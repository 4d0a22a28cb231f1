"""The stages: their selection, their results, and the cleanup after a timeout."""

from __future__ import annotations

import http.server
import os
import pathlib
import shlex
import signal
import sys
import threading
import time
from collections.abc import Callable, Sequence

import pytest
import yaml

from lab import (
    artifact,
    binaries,
    demo,
    dockerd,
    engine,
    environment,
    packages,
    priority,
    recipe,
    releases,
    reports,
    stages,
    testing,
    watched,
)
from lab.console import LabError
from lab.context import Context
from lab.paths import ROOT
from lab.stages import Stage

REPORT = '<testsuite><testcase name="a"/></testsuite>'
RunStages = Callable[..., tuple[int, list[str]]]


def passes(context: Context) -> None:
    (context.reports / "one.xml").write_text(REPORT)


def fails(context: Context) -> None:
    passes(context)
    raise LabError("it broke")


def runs_nothing(_context: Context) -> None:
    return None


@pytest.fixture
def run_stages(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: pathlib.Path) -> RunStages:
    """Return a function that runs stages and returns the exit code and the output lines. It installs no environment and writes its reports to `tmp_path`."""
    monkeypatch.setattr(environment, "ensure", lambda *_: pathlib.Path(sys.executable).parent)
    monkeypatch.setattr(testing, "REPORTS", tmp_path)
    monkeypatch.setattr(priority, "SESSIONS", tmp_path / "sched_autogroup_enabled")
    monkeypatch.setattr("signal.signal", lambda *_: None)
    monkeypatch.delenv(testing.DEADLINE_VARIABLE, raising=False)

    def run(*all_stages: Stage, names: Sequence[str] = (), keep_going: bool = False) -> tuple[int, list[str]]:
        monkeypatch.setattr(stages, "every_stage", lambda: list(all_stages))
        return testing.run(names, keep_going), capsys.readouterr().out.splitlines()

    return run


@pytest.mark.parametrize(
    ("first", "keep_going", "code", "rows", "closing"),
    [
        (passes, False, 0, ["ok", "ok"], "2 passed, 0 failed, 0 skipped"),
        (fails, False, 1, ["FAILED: it broke", "not run"], "1 passed, 1 failed, 0 skipped"),
        (fails, True, 1, ["FAILED: it broke", "ok"], "2 passed, 1 failed, 0 skipped"),
        (runs_nothing, False, 1, ["FAILED: not one test ran", "not run"], "0 passed, 1 failed, 0 skipped"),
    ],
)
def test_the_exit_code_and_summary_reflect_the_stages(run_stages: RunStages, first, keep_going: bool, code: int, rows: list[str], closing: str) -> None:
    exit_code, lines = run_stages(Stage("one", first, 9), Stage("two", passes, 9), keep_going=keep_going)
    assert exit_code == code
    assert [line.endswith(row) for line, row in zip(lines[-3:-1], rows)] == [True, True]
    assert lines[-1] == closing


def test_measuring_stages_run_one_at_a_time_beside_a_low_priority_stage(run_stages: RunStages) -> None:
    """Running every stage in sequence took an hour. The outputs of parallel stages must not be mixed."""
    barrier, measuring, niceness = threading.Barrier(2, timeout=20), [], "import os; print('niceness', os.nice(0))"

    def measures(context: Context) -> None:
        passes(context)
        assert measuring == []
        measuring.append("measures")
        barrier.wait()
        context.call(sys.executable, "-c", niceness)
        measuring.remove("measures")

    def beside(context: Context) -> None:
        passes(context)
        barrier.wait()
        context.call(sys.executable, "-c", niceness)

    code, lines = run_stages(Stage("a", beside, 30, beside=True), Stage("one", measures, 30), Stage("b", beside, 30, beside=True), Stage("two", measures, 30))
    assert (code, lines[-1]) == (0, "4 passed, 0 failed, 0 skipped")
    for stage, increment in (("a", priority.NICENESS), ("b", priority.NICENESS), ("one", 0), ("two", 0)):
        _command, output, end = lines[lines.index("=== " + stage) + 1 :][:3]
        assert output == "niceness %d" % min(19, os.nice(0) + increment) and end.startswith("=== %s: ok (" % stage), lines


def test_a_stage_without_enough_time_left_is_skipped_and_reported(run_stages: RunStages, monkeypatch: pytest.MonkeyPatch) -> None:
    """A slow machine must not fail for being slow. Mandatory stages and stages requested by name always run."""
    monkeypatch.setenv(testing.DEADLINE_VARIABLE, str(time.time() + 60))
    chosen = [Stage("always", passes, 90), Stage("fits", passes, 30, beside=True, min_seconds_left=50), Stage("long", passes, 30, beside=True, min_seconds_left=120)]
    code, lines = run_stages(*chosen)
    assert (code, lines[-1]) == (0, "2 passed, 0 failed, 1 skipped")
    [left_out] = [line for line in lines if "not run" in line]
    assert left_out.startswith("long ") and left_out.endswith("python3 -m lab test long")
    code, lines = run_stages(*chosen, names=["fits", "long"])
    assert (code, lines[-1]) == (0, "2 passed, 0 failed, 0 skipped")


@pytest.mark.parametrize(
    ("named", "limit", "has_failure", "skipped"), [([], 30, False, 1), ([], 30, True, 0), ([], 0, False, 0), (["slow"], 30, False, 0)]
)
def test_an_unfinished_stage_is_skipped_unless_it_is_at_fault(
    run_stages: RunStages, monkeypatch: pytest.MonkeyPatch, named: list[str], limit: int, has_failure: bool, skipped: int
) -> None:
    def slow(context: Context) -> None:
        if has_failure:
            (context.reports / reports.FAILED).touch()
        raise watched.OutOfTime("timeout")

    monkeypatch.setenv(testing.DEADLINE_VARIABLE, str(time.time() + 20))
    code, lines = run_stages(Stage("slow", slow, limit), names=named)
    assert (code, lines[-1]) == (1 - skipped, f"0 passed, {1 - skipped} failed, {skipped} skipped")


def test_each_stage_is_in_one_suite() -> None:
    quick, rest, both = ([stage.name for stage in stages.select(stages.every_stage(), [], suite)] for suite in (*stages.SUITES, None))
    assert sorted(quick + rest) == sorted(both) and set(quick) == set(stages.QUICK)


def test_a_stage_that_this_checkout_cannot_run_is_skipped_with_its_reason(
    run_stages: RunStages, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path
) -> None:
    """The releases scenario needs git history that a clone may not have."""
    monkeypatch.setattr(releases, "ROOT", tmp_path)
    reason = releases.missing()
    assert reason
    code, lines = run_stages(Stage("one", passes, 9), Stage("releases", fails, 9, unable=reason))
    assert (code, lines[-1]) == (0, "1 passed, 0 failed, 1 skipped")
    assert [line.endswith(reason) for line in lines if line.startswith("releases ")] == [True]


@pytest.mark.parametrize("shared", ["1", "0", None])
def test_autogroup_scheduling_is_disabled_and_then_restored(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, shared: str | None) -> None:
    """A kernel that shares processors by session would give a low-priority stage as much time as a measuring stage."""
    setting = tmp_path / "sched_autogroup_enabled"
    if shared:
        setting.write_text(shared + "\n")
    monkeypatch.setattr(priority, "SESSIONS", setting)
    with pytest.raises(KeyboardInterrupt), priority.niceness_counts():
        assert not shared or setting.read_text().strip() == "0"
        raise KeyboardInterrupt
    assert setting.exists() == bool(shared) and (not shared or setting.read_text().strip() == shared)


def test_a_failed_stage_keeps_waiting_stages_from_starting(run_stages: RunStages, monkeypatch: pytest.MonkeyPatch) -> None:
    barrier, ended = threading.Barrier(2, timeout=20), threading.Event()

    def fails_first(context: Context) -> None:
        barrier.wait()
        fails(context)

    def keeps_running(context: Context) -> None:
        passes(context)
        barrier.wait()
        assert ended.wait(20)

    def announce(text: str) -> None:
        print(text)
        if "=== a: FAILED" in text:
            # The other lane must still be busy when this lane looks for its next stage.
            threading.Timer(0.5, ended.set).start()

    monkeypatch.setattr(testing, "announce", announce)
    chosen = [Stage("a", fails_first, 30), Stage("b", keeps_running, 30, beside=True), Stage("c", passes, 30, beside=True), Stage("d", passes, 30)]
    code, lines = run_stages(*chosen)
    assert code == 1
    assert [line.split()[0] for line in lines if line.endswith("not run")] == ["c", "d"]


def test_a_crash_is_explained_in_the_final_summary(run_stages: RunStages) -> None:
    """A crashed stage has no failed test, and its log may be thousands of lines long or truncated."""
    crash = "import faulthandler, os; faulthandler.enable(); print('words ' * 999); os.kill(os.getpid(), 11)"
    code, lines = run_stages(Stage("a", lambda context: context.call(sys.executable, "-c", crash), 30), Stage("b", passes, 30), keep_going=True)
    assert code == 1
    end = lines[next(number for number, line in enumerate(lines) if line.startswith("stage ")) :]
    assert [line for line in end if line.startswith("a ") and line.endswith("ended with exit code -11")], end
    assert [line for line in end if line.startswith('last words of a:   File "<string>", line 1 in <module>')], end


def test_a_running_command_is_ended_when_the_run_stops(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Otherwise Ctrl-C ends the main thread and then waits for the commands of the other threads."""
    monkeypatch.setattr(watched, "stopped", threading.Event())
    threading.Timer(1, watched.stopped.set).start()
    with pytest.raises(LabError, match="stopped with everything else"):
        watched.call([sys.executable, "-c", "import time; time.sleep(60)"], cwd=tmp_path, env=os.environ, deadline=time.monotonic() + 30)


@pytest.mark.parametrize(("before", "is_handled"), [(signal.SIG_DFL, True), (signal.SIG_IGN, False)])
def test_sighup_stops_the_run_unless_it_is_ignored(monkeypatch: pytest.MonkeyPatch, before: signal.Handlers, is_handled: bool) -> None:
    """Stages must not continue without the runner, a second signal must not interrupt their cleanup, and nohup must work."""
    handlers: dict[int, object] = {signal.SIGHUP: before}
    monkeypatch.setattr("signal.getsignal", handlers.get)
    monkeypatch.setattr("signal.signal", handlers.__setitem__)
    testing._handle_signals()
    assert handlers == {signal.SIGTERM: testing._interrupt, signal.SIGHUP: testing._interrupt if is_handled else before}
    with pytest.raises(KeyboardInterrupt):
        testing._interrupt(signal.SIGHUP, None)
    assert handlers[signal.SIGHUP] == signal.SIG_IGN


def test_reports_of_an_earlier_run_do_not_count(run_stages: RunStages, tmp_path: pathlib.Path) -> None:
    (tmp_path / "one").mkdir()
    (tmp_path / "one" / "old.xml").write_text(REPORT)
    code, _lines = run_stages(Stage("one", runs_nothing, 9))
    assert code == 1


def test_a_deadline_ends_all_descendant_processes(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    monkeypatch.setattr(watched, "TERM_GRACE", 1.0)
    # Like Ansible's workers, the grandchild leaves the process group and ignores SIGTERM.
    script = tmp_path / "stubborn.py"
    pid_file = tmp_path / "pid"
    script.write_text(
        "import os, signal, subprocess, sys, time\n"
        "if len(sys.argv) > 1:\n"
        "    os.setsid(); signal.signal(signal.SIGTERM, signal.SIG_IGN)\n"
        f"    open({str(pid_file)!r} + '.new', 'w').write(str(os.getpid())); os.rename({str(pid_file)!r} + '.new', {str(pid_file)!r})\n"
        "else:\n"
        "    subprocess.Popen([sys.executable, __file__, 'child'])\n"
        "time.sleep(60)\n"
    )
    started = time.monotonic()
    with pytest.raises(watched.OutOfTime, match="its time was over"):
        watched.call([sys.executable, str(script)], cwd=tmp_path, env=os.environ, deadline=started + 5)
    state = pathlib.Path(f"/proc/{pid_file.read_text()}/stat")
    assert not state.exists() or ") Z " in state.read_text()
    assert time.monotonic() - started < 30


def test_a_command_that_finishes_in_time_returns_its_exit_code(tmp_path: pathlib.Path) -> None:
    command = [sys.executable, "-c", "import sys; sys.exit(3)"]
    assert watched.call(command, cwd=tmp_path, env=os.environ, deadline=time.monotonic() + 30) == 3


def test_a_process_name_with_parentheses_is_read() -> None:
    tail = " ".join(str(number) for number in range(5, 23))
    assert watched.parse_stat(f"42 (a) b (c) S 7 {tail}") == (7, "22")
    assert watched.parse_stat(f"42 (a) b (c) Z 7 {tail}") is None


def test_descendants_excludes_unrelated_processes() -> None:
    processes = {1: (0, "a"), 7: (1, "b"), 8: (7, "c"), 9: (8, "d"), 10: (1, "e")}
    assert watched.descendants(7, processes) == {7: "b", 8: "c", 9: "d"}
    assert watched.descendants(99, processes) == {}


def test_stages_are_chosen_by_name() -> None:
    all_stages = [Stage(name, runs_nothing, 9, on_request=name == "asked") for name in ("lint", "unit", "asked", "molecule:default", "molecule:guards")]
    names = ((), ("asked",), ("unit", "lint"), ("molecule",), ("molecule:guards",))
    chosen = {selection: [stage.name for stage in stages.select(all_stages, selection)] for selection in names}
    assert chosen == {
        (): ["lint", "unit", "molecule:default", "molecule:guards"],
        ("asked",): ["asked"],
        ("unit", "lint"): ["lint", "unit"],
        ("molecule",): ["molecule:default", "molecule:guards"],
        ("molecule:guards",): ["molecule:guards"],
    }
    with pytest.raises(LabError, match="no such stage: molecule:nonesuch"):
        stages.select(all_stages, ["molecule:nonesuch"])


def test_extensions_molecule_links_to_the_scenarios() -> None:
    """Tools for collections look in extensions/molecule. Molecule also finds the folder at the root, so it wouldn't reveal a broken link."""
    assert (ROOT / "extensions" / "molecule").resolve() == stages.MOLECULE


@pytest.mark.parametrize(
    ("names", "wrong"),
    [
        ([*artifact.MUST_HAVE], []),
        ([*artifact.MUST_HAVE, "lab/hosts.py"], ["lab/ must not be in it"]),
        ([name for name in artifact.MUST_HAVE if name != "playbooks/site.yml"], ["playbooks/site.yml is missing"]),
    ],
)
def test_missing_and_forbidden_files_in_the_built_collection_are_reported(names: list[str], wrong: list[str]) -> None:
    assert artifact.wrong_contents(names) == wrong


def test_changed_requirements_get_another_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    requirements = tmp_path / "requirements.txt"
    monkeypatch.setitem(environment.REQUIREMENTS, "demo", requirements)
    paths = []
    for content in ("a==1\n", "a==2\n", "a==1\n"):
        requirements.write_text(content)
        paths.append(environment.venv_path("demo"))
    assert paths[0] == paths[2] != paths[1]


def test_a_user_who_cannot_install_packages_gets_instructions(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.which", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    with pytest.raises(LabError, match="mmdebstrap: makes the image\ntype: sudo apt-get install --yes --no-install-recommends mmdebstrap"):
        packages.install({"mmdebstrap": "makes the image"})
    monkeypatch.setattr("shutil.which", lambda _name: None)
    with pytest.raises(LabError, match="its own package manager"):
        packages.install({"mmdebstrap": "makes the image"})
    packages.install({})


def test_a_reused_pid_is_not_mistaken_for_our_engine(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    pid_file = tmp_path / "dockerd.pid"
    monkeypatch.setattr(dockerd, "PID_FILE", pid_file)
    assert dockerd._started_here() is None
    pid_file.write_text(dockerd._identity(os.getpid()) or "")
    assert dockerd._started_here() == os.getpid()
    pid_file.write_text(f"{os.getpid()} 1")
    assert dockerd._started_here() is None


@pytest.mark.parametrize(
    ("in_memory", "has", "others"),
    [
        (True, {}, ""),
        (True, {"image": recipe.REPOSITORY}, ""),
        (True, {"ps --all": "1a 2b", "image": f"{recipe.REPOSITORY} debian <none>", "volume": "v"}, "2 containers, 2 images, 1 volumes"),
        (False, {"ps --all": "1a 2b", "image": "debian", "volume": "v"}, ""),
        (False, {"ps --quiet": "1a"}, "1 containers"),
    ],
)
def test_foreign_objects_that_would_be_lost_with_the_engine_are_counted(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, in_memory: bool, has: dict[str, str], others: str
) -> None:
    """`make clean` must not delete containers, images or volumes that aren't the lab's. Objects stored on disk are no reason to keep the engine running."""
    monkeypatch.setattr(dockerd, "IN_MEMORY", tmp_path if in_memory else tmp_path / "none")
    monkeypatch.setattr(engine, "docker", lambda *words: next((names for command, names in has.items() if " ".join(words).startswith(command)), ""))
    assert dockerd._foreign_objects() == others


@pytest.mark.parametrize(
    ("programs", "user", "host", "lacks"),
    [
        ((), 1000, None, True),
        (("docker",), 0, None, True),
        (("docker",), 0, "tcp://192.0.2.1:2375", False),
        (("docker",), 1000, None, False),
        (("docker", "dockerd"), 0, None, False),
    ],
)
def test_an_engine_is_missing_only_if_none_can_be_used(
    monkeypatch: pytest.MonkeyPatch, programs: tuple[str, ...], user: int, host: str | None, lacks: bool
) -> None:
    """A machine with only the client needs an engine. A machine whose engine is elsewhere must not get a second one."""
    monkeypatch.setattr("shutil.which", lambda name: name if name in programs else None)
    monkeypatch.setattr("os.geteuid", lambda: user)
    monkeypatch.delenv("DOCKER_HOST", raising=False)
    if host:
        monkeypatch.setenv("DOCKER_HOST", host)
    assert dockerd._lacks_engine() is lacks


def test_a_missing_binary_gets_a_clear_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HORAE_META_BIN", "/nonexistent/horaemeta-server")
    with pytest.raises(LabError, match="HORAE_META_BIN names /nonexistent/horaemeta-server, and there is no such file"):
        binaries.ensure(sys.executable)


def test_the_demo_prints_the_kind_of_daemons_and_a_query_command() -> None:
    assert "SIMULATORS" in demo.kind_banner(True)
    assert "REAL BINARIES" in demo.kind_banner(False)
    words = shlex.split(demo.query_command("192.0.2.1", "SELECT 'it''s'"))
    assert words[-1] == "http://192.0.2.1:5440/sql"
    assert "content-type: application/json" in words
    assert words[words.index("-d") + 1] == '{"query": "SELECT \'it\'\'s\'"}'


def test_the_demo_has_the_images_and_the_firewall_of_the_sample_inventory() -> None:
    sample = yaml.safe_load((demo.ROOT / "inventories/cluster/group_vars/all/main.yml").read_text())
    images = {name: sample[name].replace("docker://", "docker://docker.io/") for name in ("horaemeta_binary", "horaedb_binary")}
    assert demo.image_variables(demo.UPSTREAM) == images
    assert yaml.safe_load((demo.INVENTORY.parent / "group_vars/all.yml").read_text())["horaedb_cluster_firewall"] == sample["horaedb_cluster_firewall"]


@pytest.mark.parametrize(("prefix", "is_verified"), [("127.0.0.1:5000/apache", False), ("localhost", False), ("localhost.example.com/apache", True)])
def test_the_demo_requires_tls_from_registries_on_other_machines(prefix: str, is_verified: bool) -> None:
    assert demo.image_variables(prefix).get("horaedb_cluster_registry_tls_verify", True) is is_verified


def test_the_demo_does_not_switch_between_simulators_and_real_daemons(tmp_path: pathlib.Path) -> None:
    record = tmp_path / "daemons"
    demo.refuse_other_daemons(record, "real daemons")
    record.write_text("simulators")
    demo.refuse_other_daemons(record, "simulators")
    with pytest.raises(LabError, match="lab down demo"):
        demo.refuse_other_daemons(record, "real daemons")


class SimulatorsPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"simulator": true}')


def test_the_demo_bypasses_the_proxy_for_its_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise the demo's last step and the printed query fail behind a proxy."""
    monkeypatch.delenv("no_proxy", raising=False)
    monkeypatch.delenv("http_proxy", raising=False)
    assert "--noproxy" not in demo.query_command("192.0.2.1", "SHOW TABLES")
    # Nothing listens on this port.
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:9")
    assert "--noproxy '*' " in demo.query_command("192.0.2.1", "SHOW TABLES")
    with http.server.HTTPServer(("127.0.0.1", 0), SimulatorsPage) as server:
        monkeypatch.setattr(demo, "HTTP_PORT", server.server_port)
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert demo._is_simulator("127.0.0.1")


def test_every_release_of_a_lab_host_has_its_python() -> None:
    assert set(environment.PYTHONS) == set(recipe.DISTROS)
