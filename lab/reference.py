"""`make docs`: generate the reference of modules, filters and roles from their documentation, and the pages that are generated from data."""

from __future__ import annotations

import shutil
import subprocess

from lab import environment
from lab.console import LabError, announce
from lab.paths import ROOT

TARGET = ROOT / "build" / "docs"
LINTER = ("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--validate-collection-refs", "self", str(ROOT))


def run() -> None:
    bin_folder = environment.ensure("test", (environment.VENV,))
    if TARGET.exists():
        shutil.rmtree(TARGET)
    TARGET.mkdir(parents=True)
    commands = (
        ("python", "generators/generate.py"),
        LINTER,
        (LINTER[0], "collection", "--use-current", "--squash-hierarchy", "--output-format", "simplified-rst", "--dest-dir", str(TARGET), "horaedb.cluster"),
    )
    # Run all commands: the pages are useful even if the linter has findings.
    codes = [
        subprocess.run((str(bin_folder / tool), *arguments), cwd=ROOT, env=environment.variables(bin_folder), check=False).returncode
        for tool, *arguments in commands
    ]
    if any(codes):
        raise LabError("the documentation has the findings above")
    announce(f"written: {TARGET}")
