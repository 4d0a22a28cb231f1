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
    lines = (ROOT / "requirements-test.txt").read_text(encoding="utf-8").splitlines()
    tools = [line for line in lines if version == VERSIONS[-1] and not line.startswith(("#", "ansible-core"))]
    content = REQUIREMENTS.read_bytes() + repr(tools).encode() + python.encode() + sys.version.encode()
    venv = CACHE / f"venv-core-{version}-{hashlib.sha256(content).hexdigest()[:10]}"
    # Install the requirements file too: it must allow this release, and it lists the controller's other packages.
    venvs.ensure(venv, python, REQUIREMENTS, f"ansible-core=={version}", *tools)
    return venv


def contexts(context: Context) -> list[Context]:
    """Install each release, and return a context that uses it."""
    return [context.of(_environment(version) / "bin") for version in VERSIONS]


def newest(context: Context) -> Context:
    """Return a context with the newest release and the tools of the tests."""
    return context.of(_environment(VERSIONS[-1]) / "bin")
