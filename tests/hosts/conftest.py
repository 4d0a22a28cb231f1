"""Lab hosts for tests that only need a real systemd and ssh."""

from __future__ import annotations

import pathlib
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = "hosts-daemon"


def _lab(*arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-m", "lab", *arguments], cwd=ROOT, check=check, capture_output=True, text=True, timeout=300)


@dataclass(frozen=True)
class Host:
    """A lab host on which tests run commands without Ansible."""

    name: str
    inventory: pathlib.Path

    def shell(self, script: str, check: bool = True) -> str:
        result = _lab("exec", LAB, self.name, "sh", "-c", script, check=False)
        assert not check or result.returncode == 0, "%s\n%s%s" % (script, result.stdout, result.stderr)
        return result.stdout.strip()


@pytest.fixture(scope="session")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    inventory = tmp_path_factory.mktemp("lab") / "hosts.yml"
    _lab("up", LAB, "--host", "h1:daemons", "--inventory", str(inventory))
    try:
        yield Host("h1", inventory)
    finally:
        _lab("down", LAB)
