"""The rules for a successful test run."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
from collections.abc import Sequence

import pytest

from lab import pytest_report, reports
from lab.paths import ROOT
from lab.reports import Counts, Outcome, Skip

REPORT = """\
<testsuites><testsuite tests="4">
<testcase name="a"/>
<testcase name="b"><failure message="no"/></testcase>
<testcase name="c"><error message="broken"/></testcase>
<testcase name="d"><skipped message="not today"/></testcase>
<testcase name="e"><system-out>words</system-out></testcase>
</testsuite></testsuites>
"""


def test_cases_are_counted_over_all_reports(tmp_path: pathlib.Path) -> None:
    for name in ("one.xml", "two.xml"):
        (tmp_path / name).write_text(REPORT)
    assert reports.count(tmp_path.glob("*.xml")) == Counts(passed=4, failed=4, skipped=2)


@pytest.mark.parametrize(
    ("counts", "problem", "verdict"),
    [
        (Counts(passed=3), None, None),
        (None, None, None),
        (Counts(), None, "not one test ran"),
        (Counts(skipped=5), None, "not one test ran"),
        (Counts(passed=3, failed=1), None, "1 tests failed"),
        (Counts(passed=3), "its time was over", "its time was over"),
    ],
)
def test_a_stage_fails_on_errors_failed_tests_or_no_tests(counts: Counts | None, problem: str | None, verdict: str | None) -> None:
    assert reports.judge("unit", 1.0, counts, problem).problem == verdict


@pytest.mark.parametrize(
    ("outcomes", "line"),
    [
        ([Outcome("setup", 1, None), Outcome("unit", 1, Counts(passed=7, skipped=1))], "7 passed, 0 failed, 1 skipped"),
        ([Outcome("unit", 1, Counts(passed=7, failed=2), "2 tests failed")], "7 passed, 2 failed, 0 skipped"),
        ([Outcome("lint", 1, None, "findings")], "0 passed, 1 failed, 0 skipped"),
        ([Outcome("unit", 1, Counts(passed=7)), Outcome("molecule:guards", 1, Counts(), "not one test ran")], "7 passed, 1 failed, 0 skipped"),
    ],
)
def test_the_closing_line_never_hides_a_failure(outcomes: list[Outcome], line: str) -> None:
    assert reports.closing_line(outcomes) == line


def test_skipped_tests_are_listed_with_their_reason(tmp_path: pathlib.Path) -> None:
    (tmp_path / "one.xml").write_text(REPORT)
    skips = reports.skips(tmp_path.glob("*.xml"))
    assert skips == [Skip("d", "not today")]
    assert reports.table([Outcome("unit", 1, Counts(passed=1, skipped=1), None, skips)], {}).splitlines()[-1] == "skipped in unit: d: not today"


@pytest.mark.parametrize(
    ("reason", "real", "wrong"),
    [
        ("not today", True, 1),
        ("%s: a clock of its own" % reports.ONLY_SIMULATORS, True, 0),
        ("%s: a clock of its own" % reports.ONLY_SIMULATORS, False, 1),
    ],
)
def test_only_simulator_tests_may_be_skipped_and_only_on_real_daemons(reason: str, real: bool, wrong: int) -> None:
    """Otherwise a scenario could pass by skipping the test that would have failed."""
    wrongly_skipped = reports.left_out([Skip("a", reason)], real)
    assert len(wrongly_skipped) == wrong
    problem = reports.judge("molecule:guards", 1, Counts(passed=3, skipped=1), None, [Skip("a", reason)], wrongly_skipped).problem
    assert problem == ("1 tests were skipped that have to run" if wrong else None)


def test_each_pytest_run_writes_its_own_report(tmp_path: pathlib.Path) -> None:
    (tmp_path / "test_one.py").write_text("def test_one():\n    assert True\n")
    folder = tmp_path / "reports"
    folder.mkdir()
    for _ in range(2):
        environment = {**os.environ, **reports.variables(folder)}
        subprocess.run([sys.executable, "-m", "pytest", "-q", str(tmp_path)], cwd=tmp_path, env=environment, check=True, stdout=subprocess.DEVNULL)
    assert len(list(folder.glob("*.xml"))) == 2
    assert reports.count(folder.glob("*.xml")) == Counts(passed=2)


def test_a_test_that_passes_only_on_retry_fails_the_stage() -> None:
    outcome = reports.judge("unit", 1.0, Counts(passed=2), None, unsteady=["test_one.py::test_once: a hiccup"])
    assert outcome.problem == "1 tests failed at first" and outcome.failures == 1


@pytest.mark.parametrize(
    ("words", "shown"),
    [
        ("a\n  hiccup", "a hiccup"),
        ("assert 2 == 0\n" + "TASK [x]\n" * 500 + 'fatal: [db1]: FAILED! => {"msg": "no leader"}\n' + "TASK [y]\n" * 500, "no leader"),
        ("assert 2 == 0\n" + "TASK [x]\n" * 500 + "PLAY RECAP", "PLAY RECAP"),
    ],
)
def test_a_shortened_failure_keeps_its_cause(words: str, shown: str) -> None:
    """CI keeps one line of a failed playbook. That line must show the cause, not the first tasks."""
    summary = pytest_report.shortened(words)
    assert summary.startswith(words.split()[0]) and shown in summary and len(summary) < 1000 and "\n" not in summary


@pytest.mark.parametrize("workers", [(), ("-n", "2")])
@pytest.mark.parametrize("real", [False, True])
def test_failed_tests_are_retried_and_listed_except_on_real_daemons(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, real: bool, workers: Sequence[str]
) -> None:
    """The retry distinguishes a stalled machine from a real failure. The first attempt must still be reported."""
    (tmp_path / "test_one.py").write_text(
        "import pathlib\n"
        "def test_once():\n    seen = pathlib.Path(__file__).with_suffix('.seen')\n    known = seen.exists()\n    seen.touch()\n    assert known, 'a hiccup'\n"
        "def test_always():\n    raise ValueError('a finding')\n"
    )
    folder = tmp_path / "reports"
    folder.mkdir()
    # `make test` enables retries for this test too, and the inner run must not inherit them.
    monkeypatch.delenv("PYTEST_ADDOPTS", raising=False)
    environment = {**os.environ, **reports.variables(folder, real)}
    result = subprocess.run([sys.executable, "-m", "pytest", "-q", *workers, str(tmp_path)], cwd=tmp_path, env=environment, check=False, capture_output=True)
    assert result.returncode == 1 and (folder / reports.FAILED).exists()
    assert reports.count(folder.glob("*.xml")) == (Counts(failed=2) if real else Counts(passed=1, failed=1))
    output = result.stdout.decode()
    assert ("test_one.py::test_once, the first try" in output and output.count("assert known, 'a hiccup'") == 1) is not real
    retried = sorted(reports.unsteady(folder))
    assert [line.split(": ")[0] for line in retried] == ([] if real else ["test_one.py::test_always", "test_one.py::test_once"])
    assert [why in line for line, why in zip(retried, ("a finding", "a hiccup"), strict=False)] == [True] * len(retried)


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
def test_the_ci_script_succeeds_only_if_tests_ran_and_passed(tmp_path: pathlib.Path, last_line: str, make_code: int, code: int) -> None:
    make = tmp_path / "make"
    make.write_text(f"#!/bin/sh\necho \"called: $*\"\necho '{last_line}'\nexit {make_code}\n")
    make.chmod(0o755)
    environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}", "LAB_DEADLINE": ""}
    result = subprocess.run([ROOT / ".ci" / "run"], env=environment, capture_output=True, text=True, check=False)
    assert ("called: test-all" in result.stdout and result.stdout.endswith("24 passed, 0 failed, 0 skipped\n")) == (code == 0)
    assert result.returncode == code
