"""A pytest plugin, enabled by `python3 -m lab test`: each run writes its own report, and lists the tests that it has deselected.
With one --junitxml for all runs, the second run of a Molecule scenario would overwrite the report of the first.
"""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from pathlib import Path

import pytest

from lab.reports import DESELECTED, FAILURES, FOLDER_VARIABLE


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    config.option.xmlpath = os.path.join(os.environ[FOLDER_VARIABLE], f"pytest-{time.time_ns()}-{os.getpid()}.xml")


def pytest_deselected(items: Sequence[pytest.Item]) -> None:
    with Path(os.environ[FOLDER_VARIABLE], DESELECTED).open("a", encoding="utf-8") as stream:
        stream.writelines(f"{item.nodeid}\n" for item in items)


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Save a failure at once. pytest only prints it at its end, which a pack at its time limit never reaches."""
    if report.failed and "PYTEST_XDIST_WORKER" not in os.environ:
        with Path(os.environ[FOLDER_VARIABLE], FAILURES).open("a", encoding="utf-8") as stream:
            stream.write(f"FAILED {report.nodeid}\n{report.longreprtext}\n")


def pytest_terminal_summary() -> None:
    if "PYTEST_XDIST_WORKER" not in os.environ:
        Path(os.environ[FOLDER_VARIABLE], FAILURES).unlink(missing_ok=True)
