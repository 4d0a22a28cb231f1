"""The supported releases of ansible-core, except the one in requirements-test.txt, which runs all tests."""

from __future__ import annotations

import hashlib
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from lab import venvs
from lab.context import Context
from lab.paths import CACHE, ROOT

REQUIREMENTS = ROOT / "requirements.txt"


@dataclass(frozen=True)
class Core:
    """A release of ansible-core. `oldest_python` applies to the controller; hosts may have an older Python."""

    version: str
    oldest_python: tuple[int, int] = (3, 12)

    def ensure(self) -> None:
        python = venvs.find_python(self.oldest_python)
        if python:
            # Install the requirements file too: it must allow this release, and it lists the controller's other packages.
            venvs.ensure(self._venv(python), python, REQUIREMENTS, f"ansible-core=={self.version}")

    def bin_folder(self) -> Optional[Path]:
        python = venvs.find_python(self.oldest_python)
        return self._venv(python) / "bin" if python else None

    def not_tried(self) -> str:
        return f"ansible-core {self.version} is not tried: it needs Python {'.'.join(map(str, self.oldest_python))} or newer, and PATH has none"

    def _venv(self, python: str) -> Path:
        """Return the path of the environment. Its name contains a hash of its contents, like the test environment's name."""
        content = REQUIREMENTS.read_bytes() + python.encode() + sys.version.encode()
        return CACHE / f"venv-core-{self.version}-{hashlib.sha256(content).hexdigest()[:10]}"


OTHERS = (Core("2.20.10"), Core("2.21.5"))


def ensure() -> None:
    for core in OTHERS:
        core.ensure()


def contexts(context: Context) -> Iterator[Context]:
    """Yield a context for each release that has a suitable Python on this machine. Report the others as not tested."""
    for core in OTHERS:
        bin_folder = core.bin_folder()
        if bin_folder is None:
            context.log(core.not_tried())
        else:
            yield context.of(bin_folder)
