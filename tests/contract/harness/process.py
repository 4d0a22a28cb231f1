"""Run a process under test and restart it like systemd (Restart=always, RestartSec=1s)."""

from __future__ import annotations

import os
import pathlib
import signal
import subprocess
import threading
import time
from typing import Callable, Dict, List, Optional, TypeVar

RESTART_PAUSE = 1.0
T = TypeVar("T")


def wait_for(description: str, check: Callable[[], Optional[T]], timeout: float, interval: float = 0.1) -> T:
    """Return the first true value of `check`. After the timeout, fail with `description` and the last value."""
    deadline = time.monotonic() + timeout
    while True:
        value = check()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError("%s: not within %.1f s, last value: %r" % (description, timeout, value))
        time.sleep(interval)


class Daemon:
    def __init__(self, name: str, command: List[str], log: pathlib.Path, environment: Dict[str, str], supervised: bool = True) -> None:
        self.name = name
        self._command = command
        self._log = log
        self._environment = dict(os.environ, **environment)
        self._supervised = supervised
        self._should_run = False
        self._process: Optional[subprocess.Popen[bytes]] = None
        self._lock = threading.Lock()
        self.restarts = 0
        # Exit codes since the last `start`.
        self.exit_codes: List[int] = []

    def start(self) -> None:
        self._should_run = True
        with self._lock:
            self.exit_codes = []
            self._spawn()
        threading.Thread(target=self._watch, args=(self._process, self.exit_codes), daemon=True).start()

    def _spawn(self) -> None:
        with open(self._log, "ab") as output:
            self._process = subprocess.Popen(
                self._command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=self._environment, cwd=self._log.parent
            )

    def _watch(self, process: Optional[subprocess.Popen[bytes]], exit_codes: List[int]) -> None:
        while process is not None:
            exit_codes.append(process.wait())
            if not self._supervised:
                return
            time.sleep(RESTART_PAUSE)
            with self._lock:
                if not self._should_run or self._process is not process:
                    return
                self.restarts += 1
                self._spawn()
                process = self._process

    @property
    def process(self) -> subprocess.Popen[bytes]:
        assert self._process is not None, "%s was never started" % self.name
        return self._process

    def stop(self, signal_number: int = signal.SIGTERM) -> int:
        """Stop the process and return its exit code."""
        self._should_run = False
        with self._lock:
            process = self._process
        if process is None:
            return 0
        if process.poll() is None:
            process.send_signal(signal.SIGCONT)
            process.send_signal(signal_number)
        return process.wait(30)

    def restart(self) -> None:
        self.stop()
        self.start()

    def kill(self) -> None:
        self.stop(signal.SIGKILL)

    def pause(self) -> None:
        self.process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.process.send_signal(signal.SIGCONT)

    def is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def exit_code(self, timeout: float) -> int:
        """Return the first exit code since the start, if the process ends by itself."""
        wait_for("the end of %s" % self.name, lambda: bool(self.exit_codes), timeout)
        return self.exit_codes[0]

    def log(self) -> str:
        return self._log.read_text(errors="replace") if self._log.exists() else ""

    def describe_exit(self) -> str:
        """Return the end of the log of a process that isn't running."""
        lines = [line for line in self.log().splitlines() if line.strip() and "<unknown>" not in line]
        return "%s isn't running, and its log ends with: %s" % (self.name, " | ".join(lines[-3:]))
