"""Run a command until it ends or its time is over, then end all processes that it started."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO, Optional

from lab.console import LabError, wait_until

PROC = Path("/proc")
TERM_GRACE = 15.0
KILL_GRACE = 10.0
POLL_SECONDS = 1.0
# Set when the user stops the tests. Only the main thread receives the signal, but other threads run commands too.
stopped = threading.Event()


def parse_stat(text: str) -> Optional[tuple[int, str]]:
    """Return the parent and the start time; None for a zombie. The process name is in parentheses and may itself contain parentheses."""
    fields = text.rsplit(")", 1)[1].split()
    return None if fields[0] in "ZX" else (int(fields[1]), fields[19])


def _processes() -> dict[int, tuple[int, str]]:
    processes = {}
    for entry in PROC.iterdir():
        if entry.name.isdigit():
            try:
                stat = parse_stat((entry / "stat").read_text())
            except (FileNotFoundError, ProcessLookupError):
                continue
            if stat is not None:
                processes[int(entry.name)] = stat
    return processes


def descendants(root: int, processes: Mapping[int, tuple[int, str]]) -> dict[int, str]:
    """Map the pids of `root` and its descendants to their start times. A process group isn't enough, because Ansible's workers leave it."""
    family = {root: processes[root][1]} if root in processes else {}
    while children := {pid: start for pid, (parent, start) in processes.items() if parent in family and pid not in family}:
        family.update(children)
    return family


def _survivors(family: Mapping[int, str]) -> dict[int, str]:
    """Return the processes that still run. A reused pid has a different start time."""
    now = _processes()
    return {pid: start for pid, start in family.items() if now.get(pid, (0, ""))[1] == start}


def _signal(family: Mapping[int, str], number: signal.Signals) -> None:
    for pid in _survivors(family):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def end(process: subprocess.Popen[bytes]) -> None:
    family = descendants(process.pid, _processes())

    def alive() -> Optional[str]:
        process.poll()
        survivors = _survivors(family)
        return f"processes {', '.join(map(str, survivors))} have not ended" if survivors else None

    _signal(family, signal.SIGTERM)
    try:
        wait_until(alive, TERM_GRACE)
    except LabError:
        _signal(family, signal.SIGKILL)
        wait_until(alive, KILL_GRACE)


def call(argv: Sequence[str], *, cwd: Path, env: Mapping[str, str], deadline: float, output: Optional[IO[str]] = None) -> int:
    """Run a command and return its exit code. `deadline`: a time.monotonic() value. `output`: the file for its output; None prints it to the user."""
    stderr = subprocess.STDOUT if output else None
    process = subprocess.Popen(list(argv), cwd=cwd, env=dict(env), stdin=subprocess.DEVNULL, stdout=output, stderr=stderr, start_new_session=True)
    try:
        while time.monotonic() < deadline and not stopped.is_set():
            with contextlib.suppress(subprocess.TimeoutExpired):
                return process.wait(max(0.0, min(POLL_SECONDS, deadline - time.monotonic())))
        if stopped.is_set():
            raise LabError(f"{Path(argv[0]).name} was stopped with everything else")
        raise LabError(f"its time was over while {Path(argv[0]).name} ran")
    finally:
        if process.poll() is None:
            end(process)
