"""Run ansible-playbook like an operator, in its own process, and return the results."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

ROOT = pathlib.Path(__file__).resolve().parents[2]
COUNTING = pathlib.Path(__file__).resolve().parent / "counting"


@dataclass(frozen=True)
class Run:
    """The result of a playbook. `executions` counts the modules that ran, by (host, module)."""

    rc: int
    output: str
    seconds: float
    executions: Counter[tuple[str, str]] = field(default_factory=Counter)

    @property
    def recap(self) -> dict[str, dict[str, int]]:
        """Return the PLAY RECAP: {"ok": n, "changed": n, ...} for each host."""
        lines = re.findall(r"^(\S+)\s+: (ok=.*)$", self.output.split("PLAY RECAP")[-1], re.MULTILINE)
        return {host: {key: int(value) for key, value in re.findall(r"(\w+)=(\d+)", counts)} for host, counts in lines}

    @property
    def changed(self) -> int:
        return sum(counts["changed"] for counts in self.recap.values())

    def on(self, host: str) -> int:
        return sum(count for (target, _module), count in self.executions.items() if target == host)


def run(
    playbook: str,
    inventory: pathlib.Path,
    *arguments: str,
    variables: Mapping[str, object] | None = None,
    kill_at: str | Callable[[str], bool] | None = None,
    kill_after: float = 0.0,
    environment: Mapping[str, str] | None = None,
    timeout: float = 600,
    prefix: Sequence[str] = (),
    cwd: pathlib.Path = ROOT,
) -> Run:
    """Run `playbook`: a path relative to `cwd`, by default the root of the checkout, or a name in the collection.
    `kill_at`: kill everything that the run has started on this machine with SIGKILL, `kill_after` seconds after the first output line
    that contains this text, or for which this function returns True.
    """
    fatal = (lambda line: kill_at in line) if isinstance(kill_at, str) else kill_at
    # Tests send these signals, which a process ignores if it was started in the background or with nohup.
    command = [*prefix, "env", "--default-signal=INT,HUP", "ansible-playbook", "-i", str(inventory), playbook, *arguments]
    if variables:
        command += ["--extra-vars", json.dumps(dict(variables))]
    with tempfile.NamedTemporaryFile("r", prefix="horae-count-") as log:
        process_env = dict(os.environ, ANSIBLE_CONFIG=str(ROOT / "ansible.cfg"), ANSIBLE_FORCE_COLOR="0", ANSIBLE_NOCOLOR="1")
        process_env.update(PYTHONPATH=str(COUNTING), HORAE_COUNT=log.name, PYTHONUNBUFFERED="1", **(environment or {}))
        started = time.monotonic()
        process = subprocess.Popen(
            command, cwd=cwd, env=process_env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True
        )
        assert process.stdout is not None
        lines: list[str] = []
        watchdog = _Watchdog(process, timeout)
        with watchdog:
            for line in process.stdout:
                lines.append(line)
                if fatal and fatal(line):
                    # This isn't waiting for a condition: the test needs the kill at this moment of the task.
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        process.wait(kill_after or 0.001)
                    watchdog.kill()
                    break
            rc = process.wait()
        counts = Counter(tuple(line.split(" ", 1)) for line in log.read().splitlines())
    assert not watchdog.expired, "%s didn't end within %s s:\n%s" % (playbook, timeout, "".join(lines[-40:]))
    return Run(rc, "".join(lines), time.monotonic() - started, counts)  # type: ignore[arg-type]


class _Watchdog:
    def __init__(self, process: subprocess.Popen[str], timeout: float) -> None:
        self._process = process
        self._timer = threading.Timer(timeout, self._expire)
        self.expired = False

    def __enter__(self) -> None:
        self._timer.start()

    def __exit__(self, exception: object, *_more: object) -> None:
        self._timer.cancel()
        if exception:
            # The code that read the output has failed, so the run must not continue.
            self.kill()

    def kill(self) -> None:
        # Ansible's workers and their ssh have sessions of their own and would continue. Stop all of them first, so that none can start another process.
        family: set[int] = set()
        while new_pids := _family(self._process.pid) - family:
            _signal(new_pids, signal.SIGSTOP)
            family |= new_pids
        _signal(family, signal.SIGKILL)

    def _expire(self) -> None:
        self.expired = True
        self.kill()


def _family(root: int) -> set[int]:
    """Return `root` and all its descendants."""
    output = subprocess.run(["ps", "-e", "-o", "pid=,ppid="], check=True, capture_output=True, text=True).stdout
    parents = {int(pid): int(parent) for pid, parent in map(str.split, output.splitlines())}
    family = {root} & set(parents)
    while children := {pid for pid, parent in parents.items() if parent in family} - family:
        family |= children
    return family


def _signal(pids: set[int], number: signal.Signals) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
