"""A pytest plugin, enabled by `python3 -m lab test`: each run writes its own result file and lists the tests that it had to repeat.
With one --junitxml for all runs, the second run of a Molecule scenario would overwrite the result of the first.
"""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

from lab.reports import FAILED, FOLDER_VARIABLE, UNSTEADY

# Number of characters kept from the start and from the relevant part of a failure message: assertions about a playbook's output have thousands of lines.
HEAD, REST = 250, 650


def shortened(message: str) -> str:
    """Shorten a failure message to one line: its start, then the first failed task of a playbook, or else its end."""
    line = " ".join(message.split())
    if len(line) <= HEAD + REST:
        return line
    failed = line.find("fatal: [")
    start = failed if failed >= HEAD else len(line) - REST
    return "%s ... %s" % (line[:HEAD], line[start : start + REST])


class Unsteady:
    """Lists the tests that pytest-rerunfailures repeats, with the place and the reason."""

    def __init__(self, folder: str) -> None:
        self._path = os.path.join(folder, UNSTEADY)
        self._failed = Path(folder, FAILED)
        self._first: list[pytest.TestReport] = []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if str(report.outcome) in ("failed", "rerun"):
            self._failed.touch()
        if str(report.outcome) == "rerun":
            self._first.append(report)
            crash = getattr(report.longrepr, "reprcrash", None)
            message = f"{crash.path}:{crash.lineno}: {crash.message}" if crash else report.longreprtext
            with open(self._path, "a", encoding="utf-8") as stream:
                stream.write(f"{report.nodeid}: {shortened(message)}\n")

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Print the failures of the first attempts. pytest itself only shows the last attempt, and nothing if that passed."""
        for report in self._first:
            terminalreporter.write_sep("_", "%s, the first try" % report.nodeid)
            terminalreporter.write_line(report.longreprtext)
            for name, text in report.sections:
                terminalreporter.write_sep("-", name)
                terminalreporter.write_line(text)


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    folder = os.environ.get(FOLDER_VARIABLE)
    if folder and config.option.xmlpath is None:
        config.option.xmlpath = os.path.join(folder, f"pytest-{time.time_ns()}-{os.getpid()}.xml")
    # With xdist, only the controller writes the list.
    if folder and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Unsteady(folder))
