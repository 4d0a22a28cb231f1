"""Create Python environments."""

from __future__ import annotations

import functools
import os
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Optional

from lab.console import announce, run
from lab.paths import CACHE, locked

NEWEST_MINOR = 14
PIP_TIMEOUT = 1200
# uv installs in 10 s what takes pip 90 s of processor time, before any test can start.
UV = "uv==0.13.15"
# Debian builds its Python with all optimizations. Most Pythons from version managers lack them, and Ansible then takes a fifth more processor time.
DISTRIBUTION = Path("/usr/bin/python3")


def can_make(python: str, oldest: tuple[int, int] = (3, 0)) -> bool:
    return run([python, "-c", f"import ensurepip, sys, venv; sys.exit(sys.version_info < {oldest})"], check=False).returncode == 0


def _candidates(minor: int) -> Iterator[str]:
    path = shutil.which(f"python3.{minor}")
    if path:
        yield path
        # pyenv puts every installed Python on PATH, but only starts the versions that the user has selected.
        yield from map(str, sorted(Path(path).parent.parent.glob(f"versions/3.{minor}.*/bin/python3.{minor}")))


@functools.cache
def find_python(oldest: tuple[int, int]) -> Optional[str]:
    """Return the distribution's Python, else the running one, else the newest on PATH that can create environments."""
    if DISTRIBUTION.exists() and can_make(str(DISTRIBUTION), oldest):
        return str(DISTRIBUTION)
    if sys.version_info >= oldest:
        return sys.executable
    usable = (python for minor in range(NEWEST_MINOR, oldest[1] - 1, -1) for python in _candidates(minor))
    return next((python for python in usable if can_make(python)), None)


def is_complete(venv: Path) -> bool:
    return (venv / ".complete").exists()


def pip(venv: Path) -> list[str]:
    return [str(venv / "bin" / "python"), "-m", "pip", "--disable-pip-version-check"]


def _install(venv: Path, *arguments: str) -> None:
    """Install packages with uv, or with pip if uv fails: uv ignores pip's configuration, which may name this machine's package index."""
    run([*pip(venv), "--quiet", "install", "--only-binary=:all:", UV], timeout=PIP_TIMEOUT, check=False)
    uv = venv / "bin" / "uv"
    variables = {**os.environ, "UV_CACHE_DIR": str(CACHE / "uv")}
    uv_command = [str(uv), "--no-config", "pip", "install", "--quiet", "--python", str(venv / "bin" / "python"), *arguments]
    if not uv.exists() or run(uv_command, env=variables, timeout=PIP_TIMEOUT, check=False).returncode != 0:
        run([*pip(venv), "--quiet", "install", *arguments], timeout=PIP_TIMEOUT)


def ensure(venv: Path, python: str, requirements: Path, *more: str) -> None:
    """Create the environment if it isn't complete. `more`: packages to install besides `requirements`."""
    if is_complete(venv):
        return
    with locked(venv.name):
        if is_complete(venv):
            return
        announce(f"installing {', '.join((f'what {requirements.name} lists', *more))} into {venv}")
        if venv.exists():
            shutil.rmtree(venv)
        run([python, "-m", "venv", str(venv)])
        _install(venv, "--requirement", str(requirements), *more)
        (venv / ".complete").touch()
