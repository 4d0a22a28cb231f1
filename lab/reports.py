"""Count the tests that really ran. The exit code isn't enough: molecule succeeds even if no test ran."""

from __future__ import annotations

import os
import xml.etree.ElementTree as ElementTree
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from lab.paths import ROOT

FOLDER_VARIABLE = "LAB_REPORTS"
# The file in a stage's reports that lists the tests whose first attempt failed.
UNSTEADY = "unsteady.txt"
# Created at the first failure, because a pytest that is ended early writes no report.
FAILED = "failed"
# Repeating a failed test shows whether it always fails or was broken by a pause of the machine. Both count as failures.
RERUN_OPTIONS = "--reruns 1 --reruns-delay 1"
# The prefix of the only skip reason that is allowed when a scenario runs on real binaries.
ONLY_SIMULATORS = "only simulators play this"
# The first words of the traceback that Python's faulthandler prints for the crashed thread.
CRASHED = "Current thread"
LAST_WORDS = 15


@dataclass(frozen=True)
class Counts:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: Counts) -> Counts:
        return Counts(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)


@dataclass(frozen=True)
class Skip:
    test: str
    reason: str


@dataclass(frozen=True)
class Outcome:
    """The result of one stage. `counts` is None for stages without tests, such as a linter."""

    stage: str
    seconds: float
    counts: Optional[Counts]
    problem: Optional[str] = None
    skips: Sequence[Skip] = ()
    # Tests that failed and were repeated, each with the end of its failure message.
    unsteady: Sequence[str] = ()
    # The end of the stage's output, if no failed test explains the failure.
    last_words: Sequence[str] = ()
    # The time of the whole run ended during this stage, and no test had failed.
    unfinished: bool = False

    @property
    def verdict(self) -> str:
        if self.unfinished:
            return f"skipped: no time left to finish; run: python3 -m lab test {self.stage}"
        return f"FAILED: {self.problem}" if self.problem else "ok"

    @property
    def failures(self) -> int:
        """Return the number of failures. A stage that failed without a failed test counts as one."""
        failed = self.counts.failed if self.counts else 0
        return failed or (1 if self.problem else 0)


def variables(folder: Path, real: bool = False) -> Mapping[str, str]:
    """Return the environment variables that make every pytest write a report to `folder`, also if molecule starts it.
    With `real` daemons no test is repeated, because the first attempt has changed the cluster. PYTEST_ADDOPTS can set another number of repetitions.
    """
    user_options = os.environ.get("PYTEST_ADDOPTS", "")
    options = " ".join(filter(None, (user_options, "-p lab.pytest_report", None if real or "--reruns" in user_options else RERUN_OPTIONS)))
    path = os.pathsep.join(filter(None, (str(ROOT), str(ROOT / "tests" / "support" / "counting"), os.environ.get("PYTHONPATH"))))
    return {FOLDER_VARIABLE: str(folder), "PYTEST_ADDOPTS": options, "PYTHONPATH": path}


def _case(case: ElementTree.Element) -> Counts:
    kinds = {child.tag for child in case}
    if kinds & {"failure", "error"}:
        return Counts(failed=1)
    return Counts(skipped=1) if "skipped" in kinds else Counts(passed=1)


def count(files: Iterable[Path]) -> Counts:
    total = Counts()
    for path in files:
        cases = ElementTree.parse(path).getroot().iter("testcase")
        # The file contains a repeated test twice. The last result counts.
        total = sum(({(case.get("classname"), case.get("name")): _case(case) for case in cases}).values(), total)
    return total


def skips(files: Iterable[Path]) -> list[Skip]:
    cases = (case for path in files for case in ElementTree.parse(path).getroot().iter("testcase"))
    return [Skip(case.get("name", ""), skipped.get("message", "")) for case in cases for skipped in case.iter("skipped")]


def unsteady(folder: Path) -> list[str]:
    path = folder / UNSTEADY
    return path.read_text(encoding="utf-8").splitlines() if path.exists() else []


def last_words(output: str) -> list[str]:
    """Return the output from the Python crash on, or else the last lines."""
    lines = output.splitlines()
    first = next((number for number, line in enumerate(lines) if line.startswith(CRASHED)), max(0, len(lines) - LAST_WORDS))
    return [line[:200] for line in lines[first : first + LAST_WORDS]]


def left_out(skipped: Iterable[Skip], real: bool) -> list[Skip]:
    """Return the skipped tests that should have run. With real binaries, tests for simulators only may be skipped."""
    return [skip for skip in skipped if not (real and skip.reason.startswith(ONLY_SIMULATORS))]


def judge(
    stage: str,
    seconds: float,
    counts: Optional[Counts],
    problem: Optional[str],
    skipped: Sequence[Skip] = (),
    wrong: Sequence[Skip] = (),
    unsteady: Sequence[str] = (),
) -> Outcome:
    """Return the outcome of a stage. `wrong`: skipped tests that should have run. `unsteady`: tests whose first attempt failed, which counts as a failure."""
    if problem is None and counts is not None:
        if counts.failed:
            problem = f"{counts.failed} tests failed"
        elif not counts.passed:
            problem = "not one test ran"
        elif unsteady:
            problem = f"{len(unsteady)} tests failed at first"
        elif wrong:
            problem = f"{len(wrong)} tests were skipped that have to run"
    return Outcome(stage, seconds, counts, problem, skipped, unsteady)


def table(outcomes: Sequence[Outcome], not_run: Mapping[str, str]) -> str:
    """Format the results as a table. `not_run` maps each stage that didn't run to the reason, or to "" after a failure."""
    width = max([len("stage"), *(len(outcome.stage) for outcome in outcomes), *map(len, not_run)])
    lines = [f"{'stage':{width}}  {'time':>7} {'passed':>7} {'failed':>7} {'skipped':>8}"]
    for outcome in outcomes:
        counts = outcome.counts
        cells = ("-", "-", "-") if counts is None else (str(counts.passed), str(counts.failed), str(counts.skipped))
        lines.append(f"{outcome.stage:{width}}  {outcome.seconds:>5.0f} s {cells[0]:>7} {cells[1]:>7} {cells[2]:>8}  {outcome.verdict}")
    lines += [f"{stage:{width}}  not run{reason and ': '}{reason}" for stage, reason in not_run.items()]
    lines += [f"skipped in {outcome.stage}: {skip.test}: {skip.reason}" for outcome in outcomes for skip in outcome.skips]
    lines += [f"last words of {outcome.stage}: {line}" for outcome in outcomes for line in outcome.last_words]
    # Print these last, because long logs are often cut to their end.
    lines += [f"failed at first in {outcome.stage}: {line}" for outcome in outcomes for line in outcome.unsteady]
    return "\n".join(lines)


def closing_line(outcomes: Sequence[Outcome], omitted: int = 0) -> str:
    """Return the summary line. `omitted`: number of stages left out on a slow machine. They count as skipped, so that the line shows that tests are missing."""
    omitted += sum(outcome.unfinished for outcome in outcomes)
    total = sum((outcome.counts for outcome in outcomes if outcome.counts), Counts())
    return f"{total.passed} passed, {sum(outcome.failures for outcome in outcomes)} failed, {total.skipped + omitted} skipped"
