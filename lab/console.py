"""Run commands and report failures for all parts of the lab."""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Optional


class LabError(Exception):
    """An error message for the user, shown without a traceback."""


def announce(text: str) -> None:
    print(text, flush=True)


def complain(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def run(
    argv: Sequence[str],
    *,
    stdin: Optional[bytes] = None,
    timeout: float = 120,
    cwd: Optional[Path] = None,
    env: Optional[Mapping[str, str]] = None,
    check: bool = True,
) -> subprocess.CompletedProcess[str]:
    """Run a command and capture its output. If it fails, the error contains the last lines of the output."""
    try:
        raw_result = subprocess.run(
            list(argv),
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            capture_output=True,
            timeout=timeout,
            cwd=cwd,
            env=env,
            check=False,
        )
    except FileNotFoundError as error:
        raise LabError(f"{argv[0]} is not installed") from error
    except subprocess.TimeoutExpired as error:
        raise LabError(f"`{' '.join(argv)}` was not done within {timeout:.0f} s") from error
    result = subprocess.CompletedProcess(
        raw_result.args, raw_result.returncode, raw_result.stdout.decode(errors="replace"), raw_result.stderr.decode(errors="replace")
    )
    if check and result.returncode != 0:
        last_lines = (result.stderr.strip() or result.stdout.strip()).splitlines()[-15:]
        raise LabError(f"`{' '.join(argv)}` failed with exit code {result.returncode}:\n  " + "\n  ".join(last_lines))
    return result


def wait_until(missing: Callable[[], Optional[str]], timeout: float, interval: float = 0.2) -> None:
    """Poll `missing` until it returns None. On timeout, raise LabError with its last answer."""
    deadline = time.monotonic() + timeout
    while True:
        problem = missing()
        if problem is None:
            return
        if time.monotonic() > deadline:
            raise LabError(f"after {timeout:.0f} s still waiting: {problem}")
        time.sleep(interval)
