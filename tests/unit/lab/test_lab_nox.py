"""The nox sessions, and their relation to the stages."""

from __future__ import annotations

import re
import subprocess
import sys

from lab import stages
from lab.paths import ROOT


def test_nox_has_every_stage_and_every_session_that_stages_run() -> None:
    """`make test` relies on these names, including those of the checks in antsibull-nox.toml."""
    command = [sys.executable, "-m", "nox", "--noxfile", str(ROOT / "noxfile.py"), "--list-sessions", "--nocolor"]
    listed = set(re.findall(r"^[*-] (\S+)", subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout, re.MULTILINE))
    assert {stage.name.split(":")[0] for stage in stages.every_stage()} <= listed
    assert {*stages.NOX_SESSIONS, "docs-check", "build-import-check"} <= listed


def test_the_pinned_requirements_have_no_extras() -> None:
    """pip rejects extras in constraints, which would stop the sessions of antsibull-nox.toml."""
    assert [line for line in (ROOT / "requirements-test.txt").read_text().splitlines() if "[" in line and line[0] != "#"] == []
