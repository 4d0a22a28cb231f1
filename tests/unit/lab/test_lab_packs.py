"""A run is green only if every test of its packs has passed, and every test belongs to a pack."""

import os
import pathlib
import re
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from lab import binaries, environment, packs, reports, testing, watched
from lab.console import LabError
from lab.packs import Pack
from lab.paths import ROOT

PASSES = "import pytest\ndef test_passes(): pass\n"
FOR_SIMULATORS = PASSES + f"def test_hangs(): pytest.skip('{reports.ONLY_SIMULATORS}: a hang')"


@pytest.fixture
def run_packs(monkeypatch, capsys, tmp_path):
    """Return a function that runs packs and returns the exit code and the output lines."""
    monkeypatch.setattr(environment, "ensure", lambda *_: Path(sys.executable).parent)
    monkeypatch.setattr(testing, "REPORTS", tmp_path / "reports")
    monkeypatch.setattr("signal.signal", lambda *_: None)

    def run(*selection, keep_going=False, minutes=2):
        monkeypatch.setattr(packs, "every_pack", lambda: list(selection))
        return testing.run([], keep_going, minutes), capsys.readouterr().out.splitlines()

    return run


def passes(context):
    (context.reports / "one.xml").write_text('<testsuite><testcase name="a"/></testsuite>')


def fails(context):
    passes(context)
    raise LabError("it broke")


@pytest.mark.parametrize(
    ("source", "options", "real_daemons", "closing_line", "reason"),
    [
        (PASSES, [], False, "1 passed, 0 failed, 0 skipped", "ok"),
        (PASSES + "def test_fails(): assert 1 == 2", [], False, "1 passed, 1 failed, 0 skipped", "test_fails: failure: assert 1 == 2"),
        (PASSES + "def test_other(): pytest.skip('not today')", [], True, "1 passed, 1 failed, 0 skipped", "test_other: skipped: not today"),
        (PASSES + "def test_other(): pytest.xfail('known')", [], False, "1 passed, 1 failed, 0 skipped", "test_other: skipped: known"),
        (PASSES + "def test_other(): pass", ["-k", "not other", "-n", "2"], False, "1 passed, 1 failed, 0 skipped", "test_other: deselected"),
        (FOR_SIMULATORS, [], False, "1 passed, 1 failed, 0 skipped", "a hang"),
        (FOR_SIMULATORS, [], True, "1 passed, 0 failed, 1 skipped", "a hang"),
        ("", [], False, "0 passed, 1 failed, 0 skipped", "not one test ran"),
    ],
)
def test_a_test_that_did_not_pass_fails_the_run(run_packs, monkeypatch, tmp_path, source, options, real_daemons, closing_line, reason):
    """The pack ignores pytest's exit code, as Molecule does without tests."""
    monkeypatch.setattr(binaries, "ensure", lambda _python: {"HORAE_DB_BIN": "real"} if real_daemons else {})
    (tmp_path / "test_one.py").write_text(source)
    code, lines = run_packs(Pack("one", lambda context: context.exit_code("pytest", *options, "test_one.py", cwd=tmp_path), uses_daemons=True))
    assert (code, lines[-1]) == (0 if " 0 failed" in closing_line else 1, closing_line) and lines[-2].endswith(reason)


@pytest.mark.parametrize(("keep_going", "second_row", "closing_line"), [(False, "not run", "1 passed, 1 failed"), (True, "ok", "2 passed, 1 failed")])
def test_a_failed_command_fails_the_run(run_packs, keep_going, second_row, closing_line):
    code, lines = run_packs(Pack("one", fails), Pack("two", passes, alone=True), keep_going=keep_going)
    assert code == 1 and lines[-3].endswith("FAILED: it broke") and lines[-2].endswith(second_row) and lines[-1].startswith(closing_line)


def test_reports_of_an_earlier_run_do_not_count(run_packs):
    assert [run_packs(Pack("one", run))[0] for run in (passes, lambda _context: None)] == [0, 1]


def test_a_pack_that_hangs_fails_and_leaves_no_process(run_packs, monkeypatch, tmp_path):
    monkeypatch.setattr(watched, "TERM_GRACE", 1.0)

    def hangs(context):
        passes(context)
        # Like Ansible's workers, the grandchild leaves the process group and ignores SIGTERM.
        context.call("sh", "-c", "trap '' TERM; setsid sleep 60 & echo $! > pid; wait", cwd=tmp_path)

    code, lines = run_packs(Pack("one", hangs), minutes=0.05)
    assert code == 1 and "its time was over" in lines[-2]
    state = Path("/proc", (tmp_path / "pid").read_text().strip(), "stat")
    assert not state.exists() or ") Z " in state.read_text()


def test_a_pack_that_measures_runs_alone(run_packs):
    barrier, events = threading.Barrier(2, timeout=20), []

    def shares(context):
        barrier.wait()
        events.append("shared")
        passes(context)

    code, _lines = run_packs(Pack("a", lambda _context: events.append("alone"), has_reports=False, alone=True), Pack("b", shares), Pack("c", shares))
    assert (code, events) == (0, ["shared", "shared", "alone"])


def test_packs_are_selected_by_name_prefix_or_set():
    def names(*requested):
        return [pack.name for pack in packs.select(packs.every_pack(), requested)]

    assert names("unit", "lint", "unit:python") == ["unit:python", "unit:ansible", "lint"]
    assert names("quick", "ci") == [*packs.SETS["quick"], *packs.SETS["ci"]]
    with pytest.raises(LabError, match="no such pack: molecule:nonesuch"):
        names("lint", "molecule:nonesuch")


def test_every_test_belongs_to_a_pack():
    paths = [ROOT / path for pack in packs.every_pack() for path in pack.paths]
    files = [file for folder in ("bench", "lab", "molecule", "tests") for file in (ROOT / folder).rglob("*.py")]
    with_tests = [file for file in files if re.search(r"^ *def test_", file.read_text(), re.MULTILINE)]
    assert Path(__file__) in with_tests
    assert [file for file in with_tests if not (file.match("test_*.py") and any(map(file.is_relative_to, paths)))] == []


def test_the_table_of_packs_shows_each_pack_and_its_set():
    rows = re.findall(r"^\| `([\w:-]+)` \| (quick|ci|) ?\|", (ROOT / "CONTRIBUTING.md").read_text(), re.MULTILINE)
    sets = {pack: name for name, members in packs.SETS.items() for pack in members}
    assert dict(rows) == {pack.name: sets.get(pack.name, "") for pack in packs.every_pack()}


def test_extensions_molecule_links_to_the_scenarios() -> None:
    """Tools for collections look in extensions/molecule. Molecule also finds the folder at the root, so it wouldn't reveal a broken link."""
    assert (ROOT / "extensions" / "molecule").resolve() == packs.MOLECULE


@pytest.mark.parametrize(
    ("last_line", "make_code", "code"),
    [
        ("12 passed, 0 failed, 0 skipped", 0, 0),
        ("12 passed, 0 failed, 0 skipped", 2, 2),
        ("0 passed, 0 failed, 0 skipped", 0, 1),
        ("12 passed, 1 failed, 0 skipped", 0, 1),
        ("nothing to be done", 0, 1),
    ],
)
def test_the_ci_script_succeeds_only_if_tests_ran_and_passed(tmp_path: Path, last_line: str, make_code: int, code: int) -> None:
    make = tmp_path / "make"
    make.write_text(f"#!/bin/sh\necho \"called: $*\"\necho '{last_line}'\nexit {make_code}\n")
    make.chmod(0o755)
    environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    result = subprocess.run([ROOT / ".ci" / "run"], env=environment, capture_output=True, text=True, check=False)
    assert ("test-ci\n" in result.stdout and result.stdout.endswith("24 passed, 0 failed, 0 skipped\n")) == (code == 0)
    assert result.returncode == code


def test_the_power_cuts_need_the_real_daemons(monkeypatch):
    monkeypatch.delenv("HORAE_DB_BIN", raising=False)
    assert "molecule:power" not in [pack.name for pack in packs.select(packs.every_pack(), [])]
    with pytest.raises(LabError, match="needs the real daemons"):
        packs.select(packs.every_pack(), ["molecule:power"])


def test_a_pack_that_is_ended_prints_its_failures_so_far(monkeypatch, tmp_path, capsys):
    (tmp_path / "test_ended.py").write_text("import os\ndef test_early(): assert 6 * 7 == 41\ndef test_late(): os.kill(os.getpid(), 15)\n")
    monkeypatch.setattr(testing, "REPORTS", tmp_path)
    monkeypatch.delenv("PYTEST_XDIST_WORKER", raising=False)
    pack = packs.Pack("ended", lambda context: context.call("pytest", cwd=tmp_path))
    assert testing._run_pack(pack, pathlib.Path(sys.executable).parent, 2).problem
    assert "(6 * 7) == 41" in capsys.readouterr().out
