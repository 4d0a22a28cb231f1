"""The stages: which are chosen, how they end, what is left behind when their time is over."""

from __future__ import annotations

import http.server
import os
import pathlib
import shlex
import signal
import sys
import threading
import time

import pytest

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


def passes(context: Context) -> None:
    (context.reports / "one.xml").write_text(REPORT)


def fails(context: Context) -> None:
    passes(context)
    raise LabError("it broke")


def runs_nothing(_context: Context) -> None:
    return None


@pytest.fixture
def bench(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> pytest.MonkeyPatch:
    """The runner without an environment to install and without a checkout to write into."""
    monkeypatch.setattr(environment, "ensure", lambda *_: pathlib.Path(sys.executable).parent)
    monkeypatch.setattr(testing, "REPORTS", tmp_path)
    monkeypatch.setattr("signal.signal", lambda *_: None)
    monkeypatch.delenv(testing.DEADLINE_VARIABLE, raising=False)
    return monkeypatch


@pytest.mark.parametrize(
    ("first", "keep_going", "code", "rows", "closing"),
    [
        (passes, False, 0, ["ok", "ok"], "2 passed, 0 failed, 0 skipped"),
        (fails, False, 1, ["FAILED: it broke", "not run"], "1 passed, 1 failed, 0 skipped"),
        (fails, True, 1, ["FAILED: it broke", "ok"], "2 passed, 1 failed, 0 skipped"),
        (runs_nothing, False, 1, ["FAILED: not one test ran", "not run"], "0 passed, 1 failed, 0 skipped"),
    ],
)
def test_the_run_ends_as_its_stages_did(
    bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], first: object, keep_going: bool, code: int, rows: list[str], closing: str
) -> None:
    bench.setattr(stages, "every_stage", lambda: [Stage("one", first, 9), Stage("two", passes, 9)])  # type: ignore[arg-type]
    assert testing.run([], keep_going) == code
    lines = capsys.readouterr().out.splitlines()
    assert [line.endswith(row) for line, row in zip(lines[-3:-1], rows)] == [True, True]
    assert lines[-1] == closing


def test_what_measures_runs_alone_but_for_one_that_gets_what_it_leaves(bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    """Breaks when everything takes an hour again, when two outputs are mixed, when two measure at once, or when the other one has the same priority."""
    meeting, at_work, niceness = threading.Barrier(2, timeout=20), [], "import os; print('niceness', os.nice(0))"

    def measures(context: Context) -> None:
        passes(context)
        assert at_work == []
        at_work.append("measures")
        meeting.wait()
        context.call(sys.executable, "-c", niceness)
        at_work.remove("measures")

    def beside(context: Context) -> None:
        passes(context)
        meeting.wait()
        context.call(sys.executable, "-c", niceness)

    chosen = [Stage("a", beside, 30, beside=True), Stage("one", measures, 30), Stage("b", beside, 30, beside=True), Stage("two", measures, 30)]
    bench.setattr(stages, "every_stage", lambda: chosen)
    assert testing.run([], False) == 0
    shown = capsys.readouterr().out
    own = os.nice(0)
    for stage, expected in (("a", own + priority.NICENESS), ("b", own + priority.NICENESS), ("one", own), ("two", own)):
        piece = shown.split("\n=== %s\n" % stage)[1]
        niceness, end = piece.splitlines()[1:3]
        assert niceness == "niceness %d" % min(19, expected) and end.startswith("=== %s: ok (" % stage), shown
    assert shown.splitlines()[-1] == "4 passed, 0 failed, 0 skipped"


def test_a_slow_machine_leaves_out_what_could_not_end_in_time_and_says_so(bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    """Breaks when a slow machine is red for being slow, when it is green without the tests that always run, or when one that is named is left out."""
    bench.setenv(testing.DEADLINE_VARIABLE, str(time.time() + 60))
    chosen = [Stage("always", passes, 90), Stage("fits", passes, 30, beside=True, min_seconds_left=50), Stage("long", passes, 30, beside=True, min_seconds_left=120)]
    bench.setattr(stages, "every_stage", lambda: chosen)
    assert testing.run([], False) == 0
    shown = capsys.readouterr().out.splitlines()
    assert shown[-1] == "2 passed, 0 failed, 1 skipped"
    [left_out] = [line for line in shown if "not run" in line]
    assert left_out.startswith("long ") and left_out.endswith("python3 -m lab test long")
    assert testing.run(["fits", "long"], False) == 0
    assert capsys.readouterr().out.splitlines()[-1] == "2 passed, 0 failed, 0 skipped"


@pytest.mark.parametrize(
    ("named", "limit", "has_failure", "skipped"), [([], 30, False, 1), ([], 30, True, 0), ([], 0, False, 0), (["slow"], 30, False, 0)]
)
def test_an_unfinished_stage_is_skipped_unless_it_is_at_fault(
    bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], named: list[str], limit: int, has_failure: bool, skipped: int
) -> None:
    def slow(context: Context) -> None:
        if has_failure:
            (context.reports / reports.FAILED).touch()
        raise watched.OutOfTime("timeout")

    bench.setenv(testing.DEADLINE_VARIABLE, str(time.time() + 20))
    bench.setattr(stages, "every_stage", lambda: [Stage("slow", slow, limit)])
    assert testing.run(named, False) == 1 - skipped
    assert capsys.readouterr().out.splitlines()[-1] == f"0 passed, {1 - skipped} failed, {skipped} skipped"


def test_each_stage_is_in_one_suite() -> None:
    quick, rest, both = ([stage.name for stage in stages.select(stages.every_stage(), [], suite)] for suite in (*stages.SUITES, None))
    assert sorted(quick + rest) == sorted(both) and set(quick) == set(stages.QUICK)


def test_a_stage_that_this_checkout_cannot_run_is_skipped_with_its_reason(
    bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: pathlib.Path
) -> None:
    """Breaks when the tests fail in a clone without the history that the scenario releases needs, or leave that out without a reason."""
    bench.setattr(releases, "ROOT", tmp_path)
    reason = releases.missing()
    assert reason
    bench.setattr(stages, "every_stage", lambda: [Stage("one", passes, 9), Stage("releases", fails, 9, unable=reason)])
    assert testing.run([], False) == 0
    shown = capsys.readouterr().out.splitlines()
    assert [line.endswith(reason) for line in shown if line.startswith("releases ")] == [True]
    assert shown[-1] == "1 passed, 0 failed, 1 skipped"


@pytest.mark.parametrize("shared", ["1", "0", None])
def test_niceness_counts_between_sessions_too(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, shared: str | None) -> None:
    """Breaks when a kernel that shares processors by session gives one that runs beside as much as one that measures, or stays as it was told."""
    setting = tmp_path / "sched_autogroup_enabled"
    if shared:
        setting.write_text(shared + "\n")
    monkeypatch.setattr(priority, "SESSIONS", setting)
    with pytest.raises(KeyboardInterrupt), priority.niceness_counts():
        assert not shared or setting.read_text().strip() == "0"
        raise KeyboardInterrupt
    assert setting.exists() == bool(shared) and (not shared or setting.read_text().strip() == shared)


def test_a_stage_that_fails_keeps_the_waiting_ones_from_beginning(bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    meeting, ended = threading.Barrier(2, timeout=20), threading.Event()

    def fails_first(context: Context) -> None:
        meeting.wait()
        fails(context)

    def goes_on(context: Context) -> None:
        passes(context)
        meeting.wait()
        assert ended.wait(20)

    def shown(text: str) -> None:
        print(text)
        if "=== a: FAILED" in text:
            # The other lane has to be at work when this one looks what is left.
            threading.Timer(0.5, ended.set).start()

    bench.setattr(testing, "announce", shown)
    chosen = [Stage("a", fails_first, 30), Stage("b", goes_on, 30, beside=True), Stage("c", passes, 30, beside=True), Stage("d", passes, 30)]
    bench.setattr(stages, "every_stage", lambda: chosen)
    assert testing.run([], False) == 1
    assert [line.split()[0] for line in capsys.readouterr().out.splitlines() if line.endswith("not run")] == ["c", "d"]


def test_a_crash_is_explained_where_everybody_looks(bench: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    """Breaks when a log of thousands of lines has to be searched, or was cut, to learn why a stage ended that has no failed test."""
    crash = "import faulthandler, os; faulthandler.enable(); print('words ' * 999); os.kill(os.getpid(), 11)"
    bench.setattr(stages, "every_stage", lambda: [Stage("a", lambda context: context.call(sys.executable, "-c", crash), 30), Stage("b", passes, 30)])
    assert testing.run([], True) == 1
    lines = capsys.readouterr().out.splitlines()
    end = lines[next(number for number, line in enumerate(lines) if line.startswith("stage ")) :]
    assert [line for line in end if line.startswith("a ") and line.endswith("ended with exit code -11")], end
    assert [line for line in end if line.startswith('last words of a:   File "<string>", line 1 in <module>')], end


def test_a_command_in_a_lane_ends_with_everything_else(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Breaks when Ctrl-C ends the main thread and waits for what the others have started."""
    monkeypatch.setattr(watched, "stopped", threading.Event())
    threading.Timer(1, watched.stopped.set).start()
    with pytest.raises(LabError, match="stopped with everything else"):
        watched.call([sys.executable, "-c", "import time; time.sleep(60)"], cwd=tmp_path, env=os.environ, deadline=time.monotonic() + 30)


@pytest.mark.parametrize(("before", "heard"), [(signal.SIG_DFL, True), (signal.SIG_IGN, False)])
def test_a_lost_terminal_ends_everything_unless_it_is_ignored(monkeypatch: pytest.MonkeyPatch, before: signal.Handlers, heard: bool) -> None:
    """Breaks when stages go on without a runner, when the second signal cuts their end off, or when nohup has no effect."""
    handlers: dict[int, object] = {signal.SIGHUP: before}
    monkeypatch.setattr("signal.getsignal", handlers.get)
    monkeypatch.setattr("signal.signal", handlers.__setitem__)
    testing._handle_signals()
    assert handlers == {signal.SIGTERM: testing._interrupt, signal.SIGHUP: testing._interrupt if heard else before}
    with pytest.raises(KeyboardInterrupt):
        testing._interrupt(signal.SIGHUP, None)
    assert handlers[signal.SIGHUP] == signal.SIG_IGN


def test_reports_of_an_earlier_run_do_not_count(bench: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    (tmp_path / "one").mkdir()
    (tmp_path / "one" / "old.xml").write_text(REPORT)
    bench.setattr(stages, "every_stage", lambda: [Stage("one", runs_nothing, 9)])
    assert testing.run([], False) == 1


def test_a_deadline_ends_all_that_was_started(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    monkeypatch.setattr(watched, "TERM_GRACE", 1.0)
    # As Ansible's workers do, the grandchild leaves the process group and does not mind SIGTERM.
    script = tmp_path / "stubborn.py"
    note = tmp_path / "pid"
    script.write_text(
        "import os, signal, subprocess, sys, time\n"
        "if len(sys.argv) > 1:\n"
        "    os.setsid(); signal.signal(signal.SIGTERM, signal.SIG_IGN)\n"
        f"    open({str(note)!r} + '.new', 'w').write(str(os.getpid())); os.rename({str(note)!r} + '.new', {str(note)!r})\n"
        "else:\n"
        "    subprocess.Popen([sys.executable, __file__, 'child'])\n"
        "time.sleep(60)\n"
    )
    started = time.monotonic()
    with pytest.raises(watched.OutOfTime, match="its time was over"):
        watched.call([sys.executable, str(script)], cwd=tmp_path, env=os.environ, deadline=started + 5)
    state = pathlib.Path(f"/proc/{note.read_text()}/stat")
    assert not state.exists() or ") Z " in state.read_text()
    assert time.monotonic() - started < 30


def test_a_command_in_time_gives_its_exit_code(tmp_path: pathlib.Path) -> None:
    command = [sys.executable, "-c", "import sys; sys.exit(3)"]
    assert watched.call(command, cwd=tmp_path, env=os.environ, deadline=time.monotonic() + 30) == 3


def test_a_process_name_with_parentheses_is_read() -> None:
    tail = " ".join(str(number) for number in range(5, 23))
    assert watched.parse_stat(f"42 (a) b (c) S 7 {tail}") == (7, "22")
    assert watched.parse_stat(f"42 (a) b (c) Z 7 {tail}") is None


def test_only_the_family_is_ended() -> None:
    processes = {1: (0, "a"), 7: (1, "b"), 8: (7, "c"), 9: (8, "d"), 10: (1, "e")}
    assert watched.descendants(7, processes) == {7: "b", 8: "c", 9: "d"}
    assert watched.descendants(99, processes) == {}


def test_stages_are_chosen_by_name() -> None:
    known = [Stage(name, runs_nothing, 9, on_request=name == "asked") for name in ("lint", "unit", "asked", "molecule:default", "molecule:guards")]
    names = ((), ("asked",), ("unit", "lint"), ("molecule",), ("molecule:guards",))
    chosen = {wanted: [stage.name for stage in stages.select(known, wanted)] for wanted in names}
    assert chosen == {
        (): ["lint", "unit", "molecule:default", "molecule:guards"],
        ("asked",): ["asked"],
        ("unit", "lint"): ["lint", "unit"],
        ("molecule",): ["molecule:default", "molecule:guards"],
        ("molecule:guards",): ["molecule:guards"],
    }
    with pytest.raises(LabError, match="no such stage: molecule:nonesuch"):
        stages.select(known, ["molecule:nonesuch"])


def test_scenarios_are_where_tools_for_collections_look() -> None:
    """Breaks when extensions/molecule is missing, a copy, or leads elsewhere: molecule alone finds the folder at the root too."""
    assert (ROOT / "extensions" / "molecule").resolve() == stages.MOLECULE


@pytest.mark.parametrize(
    ("names", "wrong"),
    [
        ([*artifact.MUST_HAVE], []),
        ([*artifact.MUST_HAVE, "lab/hosts.py"], ["lab/ must not be in it"]),
        ([name for name in artifact.MUST_HAVE if name != "playbooks/site.yml"], ["playbooks/site.yml is missing"]),
    ],
)
def test_the_built_collection_is_looked_into(names: list[str], wrong: list[str]) -> None:
    assert artifact.wrong_contents(names) == wrong


def test_changed_requirements_are_another_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    requirements = tmp_path / "requirements.txt"
    monkeypatch.setitem(environment.REQUIREMENTS, "demo", requirements)
    paths = []
    for content in ("a==1\n", "a==2\n", "a==1\n"):
        requirements.write_text(content)
        paths.append(environment.venv_path("demo"))
    assert paths[0] == paths[2] != paths[1]


def test_who_may_not_install_is_told_what_to_type(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.which", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    with pytest.raises(LabError, match="mmdebstrap: makes the image\ntype: sudo apt-get install --yes --no-install-recommends mmdebstrap"):
        packages.install({"mmdebstrap": "makes the image"})
    monkeypatch.setattr("shutil.which", lambda _name: None)
    with pytest.raises(LabError, match="its own package manager"):
        packages.install({"mmdebstrap": "makes the image"})
    packages.install({})


def test_a_pid_that_was_given_again_is_not_our_engine(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    note = tmp_path / "dockerd.pid"
    monkeypatch.setattr(dockerd, "PID_FILE", note)
    assert dockerd._started_here() is None
    note.write_text(dockerd._identity(os.getpid()) or "")
    assert dockerd._started_here() == os.getpid()
    note.write_text(f"{os.getpid()} 1")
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
def test_what_others_keep_in_the_engine_is_not_deleted_with_it(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, in_memory: bool, has: dict[str, str], others: str
) -> None:
    """Breaks when `make clean` deletes a stopped container, an image or a volume that isn't the lab's, or lets its engine run for one on the disk."""
    monkeypatch.setattr(dockerd, "IN_MEMORY", tmp_path if in_memory else tmp_path / "none")
    monkeypatch.setattr(engine, "docker", lambda *words: next((names for asked, names in has.items() if " ".join(words).startswith(asked)), ""))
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
def test_an_engine_is_installed_where_none_could_be_started(
    monkeypatch: pytest.MonkeyPatch, programs: tuple[str, ...], user: int, host: str | None, lacks: bool
) -> None:
    """Breaks when a machine that has only the client gets no engine, or one whose engine is elsewhere gets a second one."""
    monkeypatch.setattr("shutil.which", lambda name: name if name in programs else None)
    monkeypatch.setattr("os.geteuid", lambda: user)
    monkeypatch.delenv("DOCKER_HOST", raising=False)
    if host:
        monkeypatch.setenv("DOCKER_HOST", host)
    assert dockerd._lacks_engine() is lacks


def test_a_binary_that_is_not_there_is_said_before_anything_is_made(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HORAE_META_BIN", "/nonexistent/horaemeta-server")
    with pytest.raises(LabError, match="HORAE_META_BIN names /nonexistent/horaemeta-server, and there is no such file"):
        binaries.ensure(sys.executable)


def test_the_demo_says_which_kind_runs_and_how_to_ask_it() -> None:
    assert "SIMULATORS" in demo.kind_banner(True)
    assert "REAL BINARIES" in demo.kind_banner(False)
    words = shlex.split(demo.query_command("192.0.2.1", "SELECT 'it''s'"))
    assert words[-1] == "http://192.0.2.1:5440/sql"
    assert "content-type: application/json" in words
    assert words[words.index("-d") + 1] == '{"query": "SELECT \'it\'\'s\'"}'


class SimulatorsPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"simulator": true}')


def test_no_proxy_is_asked_for_a_host_of_the_demo(monkeypatch: pytest.MonkeyPatch) -> None:
    """Breaks when the demo fails at its last step behind a proxy, or prints a query that does."""
    monkeypatch.delenv("no_proxy", raising=False)
    monkeypatch.delenv("http_proxy", raising=False)
    assert "--noproxy" not in demo.query_command("192.0.2.1", "SHOW TABLES")
    # Nobody listens there.
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:9")
    assert "--noproxy '*' " in demo.query_command("192.0.2.1", "SHOW TABLES")
    with http.server.HTTPServer(("127.0.0.1", 0), SimulatorsPage) as server:
        monkeypatch.setattr(demo, "HTTP_PORT", server.server_port)
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert demo._is_simulator("127.0.0.1")


def test_every_release_of_a_lab_host_has_its_python() -> None:
    assert set(environment.PYTHONS) == set(recipe.DISTROS)
