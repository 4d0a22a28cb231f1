"""Choose the daemons' binaries: the simulators, built from this checkout, or real binaries named by the user."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

from lab.console import LabError, run
from lab.paths import ROOT

BUILD = ROOT / "build"
# Each variable names a real binary. If it isn't set, playbooks and tests use the simulator in the build folder.
VARIABLES = ("HORAE_META_BIN", "HORAE_DB_BIN")


def ensure(python: str) -> Mapping[str, str]:
    """Build the simulators for variables that aren't set. Return the variables that are set, with absolute paths."""
    paths = {name: os.environ[name] for name in VARIABLES if os.environ.get(name)}
    for name, path in paths.items():
        if not Path(path).is_file():
            raise LabError(f"{name} names {path}, and there is no such file")
    if len(paths) < len(VARIABLES):
        run([python, str(ROOT / "tests" / "simulator" / "build.py"), str(BUILD)])
    return {name: str(Path(path).resolve()) for name, path in paths.items()}
