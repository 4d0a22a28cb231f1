"""The supported releases of ansible-core, except the one in requirements-test.txt, which runs all tests."""

from __future__ import annotations

import hashlib
import sys
from pathlib import Path

from lab import venvs
from lab.console import LabError
from lab.context import Context
from lab.paths import CACHE, ROOT

REQUIREMENTS = ROOT / "requirements.txt"
VERSIONS = ("2.20.10", "2.21.5")
# For the controller. Hosts may have an older Python.
OLDEST_PYTHON = (3, 12)


def _environment(version: str) -> Path:
    python = venvs.find_python(OLDEST_PYTHON)
    if python is None:
        raise LabError(f"ansible-core {version} needs Python {'.'.join(map(str, OLDEST_PYTHON))} or newer: put one on PATH")
    content = REQUIREMENTS.read_bytes() + python.encode() + sys.version.encode()
    venv = CACHE / f"venv-core-{version}-{hashlib.sha256(content).hexdigest()[:10]}"
    # Install the requirements file too: it must allow this release, and it lists the controller's other packages.
    venvs.ensure(venv, python, REQUIREMENTS, f"ansible-core=={version}")
    return venv


def contexts(context: Context) -> list[Context]:
    """Install each release, and return a context that uses it."""
    return [context.of(_environment(version) / "bin") for version in VERSIONS]
