"""Count the tests that really ran. The exit code isn't enough: molecule succeeds even if no test ran, and pytest if tests were skipped."""

from __future__ import annotations

import os
import xml.etree.ElementTree as ElementTree
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from lab.paths import ROOT

FAILURES = "unprinted-failures.txt"
FOLDER_VARIABLE = "LAB_REPORTS"
# The file in a pack's reports that lists the tests that pytest has deselected. Its own report omits them.
DESELECTED = "deselected.txt"
# The prefix of the only skip reason that is allowed, and only while real daemons run.
ONLY_SIMULATORS = "only simulators play this"
# The first words of the traceback that Python's faulthandler prints for the crashed thread.
CRASHED = "Current thread"
LAST_LINES = 15
# Number of characters kept from the start and from the relevant part of a failure message: assertions about a playbook's output have thousands of lines.
HEAD, REST = 250, 650


@dataclass(frozen=True)
class Results:
    """The tests of one pack. `failed` and `skipped` have one line for each test. Tests that should have run and didn't count as failed."""

    passed: int = 0
    failed: Sequence[str] = ()
    skipped: Sequence[str] = ()


@dataclass(frozen=True)
class Outcome:
    """The result of one pack. `results` is None for packs without tests, such as a linter. `error`: why its command failed."""

    pack: str
    seconds: float
    results: Optional[Results] = None
    error: Optional[str] = None
    last_lines: Sequence[str] = ()

    @property
    def problem(self) -> Optional[str]:
        if self.error or self.results is None:
            return self.error
        if self.results.failed:
            return f"{len(self.results.failed)} tests failed or didn't run"
        return None if self.results.passed or self.results.skipped else "not one test ran"

    @property
    def verdict(self) -> str:
        return f"FAILED: {self.problem}" if self.problem else "ok"


def variables(folder: Path) -> Mapping[str, str]:
    """Return the environment variables that make every pytest write a report to `folder`, also if molecule starts it."""
    path = os.pathsep.join(filter(None, (str(ROOT), str(ROOT / "tests" / "support" / "counting"), os.environ.get("PYTHONPATH"))))
    return {FOLDER_VARIABLE: str(folder), "PYTEST_ADDOPTS": f"{os.environ.get('PYTEST_ADDOPTS', '')} -p lab.pytest_report", "PYTHONPATH": path}


def shortened(message: str) -> str:
    """Shorten a failure message to one line: its start, then the first failed task of a playbook, or else its end."""
    line = " ".join(message.split())
    if len(line) <= HEAD + REST:
        return line
    failed = line.find("fatal: [")
    start = failed if failed >= HEAD else len(line) - REST
    return f"{line[:HEAD]} ... {line[start : start + REST]}"


def read(folder: Path, real_daemons: bool) -> Results:
    """Read all reports of a pack."""
    passed, failed, skipped = 0, [], []
    for case in (case for path in sorted(folder.glob("*.xml")) for case in ElementTree.parse(path).getroot().iter("testcase")):
        result = next((child for child in case if child.tag in ("failure", "error", "skipped")), None)
        if result is None:
            passed += 1
            continue
        message = result.get("message") or result.text or ""
        line = f"{case.get('name')}: {result.tag}: {shortened(message)}"
        if result.tag == "skipped" and real_daemons and message.startswith(ONLY_SIMULATORS):
            skipped.append(line)
        else:
            failed.append(line)
    if (folder / DESELECTED).exists():
        # With xdist, every worker lists them.
        failed += [f"{test}: deselected" for test in dict.fromkeys((folder / DESELECTED).read_text(encoding="utf-8").splitlines())]
    return Results(passed, failed, skipped)


def last_lines(output: str) -> list[str]:
    """Return the output from the Python crash on, or else the last lines."""
    lines = output.splitlines()
    first = next((number for number, line in enumerate(lines) if line.startswith(CRASHED)), max(0, len(lines) - LAST_LINES))
    return [line[:200] for line in lines[first : first + LAST_LINES]]


def table(outcomes: Sequence[Outcome], not_run: Sequence[str]) -> str:
    """Format the results as a table. The reasons come last, because long logs are often cut to their end."""
    width = max(len(name) for name in ("pack", *(outcome.pack for outcome in outcomes), *not_run))
    rows, reasons = [f"{'pack':{width}}  {'time':>7} {'passed':>7} {'failed':>7} {'skipped':>8}"], []
    for outcome in outcomes:
        results = outcome.results or Results()
        cells = (results.passed, len(results.failed), len(results.skipped)) if outcome.results else "---"
        rows.append(f"{outcome.pack:{width}}  {outcome.seconds:>5.0f} s {cells[0]:>7} {cells[1]:>7} {cells[2]:>8}  {outcome.verdict}")
        failures = results.failed or (outcome.last_lines if outcome.problem else ())
        reasons += [f"in {outcome.pack}: {line}" for line in (*results.skipped, *failures)]
    return "\n".join([*rows, *(f"{pack:{width}}  not run" for pack in not_run), *reasons])


def closing_line(outcomes: Sequence[Outcome]) -> str:
    """Return the summary line. A pack that failed without a failed test counts as one failure."""
    results = [outcome.results or Results() for outcome in outcomes]
    failed = sum(len(result.failed) or bool(outcome.problem) for outcome, result in zip(outcomes, results))
    return f"{sum(result.passed for result in results)} passed, {failed} failed, {sum(len(result.skipped) for result in results)} skipped"
