"""Choosing the task at which a run is killed."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from collections.abc import Callable

import pytest

from tests.support import kills
from tests.support.cluster import until
from tests.support.playbook import Run

OUTPUT = """
PLAY [Check] ****
TASK [one] ****
ok: [a]
TASK [horaedb.cluster.preflight : Validating arguments] ****
TASK [two] ****
PLAY [Roll] ****
TASK [three] ****
PLAY [Roll] ****
TASK [four] ****
PLAY [Prove] ****
TASK [five] ****
PLAY RECAP ****
"""


@pytest.mark.parametrize(
    ("number", "play", "line"),
    [
        (1, "", "TASK [one]"),
        (2, "", "TASK [two]"),
        (5, "", "TASK [five]"),
        (6, "", None),
        (1, "PLAY [Roll", "TASK [three]"),
        (2, "PLAY [Roll", "TASK [four]"),
        (3, "PLAY [Roll", "PLAY [Prove]"),
    ],
)
def test_a_task_is_found_by_its_number(number: int, play: str, line: str | None) -> None:
    """No task may be skipped, and tasks that contact no host don't count."""
    is_fatal = kills.at_task(number, play)
    assert next((text.strip("* ") for text in OUTPUT.splitlines() if is_fatal(text)), None) == line


def fake_playbook(task_count: int) -> kills.Start:
    """Return a fake playbook with `task_count` tasks."""

    def start(kill_at: Callable[[str], bool], _kill_after: float) -> Run:
        for number in range(1, task_count + 1):
            if kill_at("TASK [task %d]" % number):
                return Run(-signal.SIGKILL, "TASK [task %d] ***" % number, 1.0)
        return Run(0, "", 1.0)

    return start


@pytest.mark.parametrize("kill", [kills.at_every_task, kills.once_at_every_task])
def test_only_killed_runs_count_as_killed(kill) -> None:
    assert [where.split("]")[0] for where in kill(fake_playbook(3))] == ["TASK [task 1", "TASK [task 2", "TASK [task 3"]
    with pytest.raises(AssertionError, match="it failed"):
        list(kill(lambda _at, _after: Run(2, "it failed", 1.0)))


def test_a_truncated_program_does_not_count_as_running() -> None:
    """A scenario must wait for a working Python, but not for a Python that received half a module and is blocked writing its error."""
    python = "/usr/bin/python3"
    command = kills.AT_WORK.replace("--uid root", "--uid %d" % os.getuid())

    def reported_pids() -> set[int]:
        # ps fails if the Python of another test has ended since pgrep.
        output = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False).stdout
        return {int(line.split()[0]) for line in output.splitlines()}

    with contextlib.ExitStack() as stack:
        working, truncated = (
            stack.enter_context(subprocess.Popen([python], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)) for _ in range(2)
        )
        stack.callback(working.kill)
        stack.callback(truncated.kill)
        for process, program in ((working, b"import time; time.sleep(60)\n"), (truncated, b"data = '" + b"x" * 200_000)):
            assert process.stdin is not None
            process.stdin.write(program)
            process.stdin.close()
        until(lambda: None if working.pid in reported_pids() and truncated.pid not in reported_pids() else "%s" % reported_pids(), 10, 0.1)
        assert truncated.poll() is None, "the process has ended instead of blocking, so this proves nothing"
