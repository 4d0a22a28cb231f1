"""Identify the ansible-playbook run that holds a lock, and detect whether it is still running."""

from __future__ import annotations

import multiprocessing
import os
import subprocess
import sys
from dataclasses import replace
from typing import Any

import pytest
from ansible import context
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import controller_run

ARGUMENTS = {"args": ["/somewhere/playbooks/restart.yml"], "subset": "db1"}


@pytest.fixture(autouse=True)
def command_line(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(context, "CLIARGS", ARGUMENTS)


def operation_in_worker() -> Operation:
    """Return the operation as a task sees it, from a child of the playbook's process."""
    with multiprocessing.get_context("fork").Pool(1) as pool:
        return pool.apply(controller_run.this_run)


def test_all_tasks_of_a_run_share_one_operation_id() -> None:
    """Otherwise a run is refused by its own lock."""
    first, second = operation_in_worker(), operation_in_worker()
    assert first.id == second.id
    assert (first.pid, first.what) == (os.getpid(), "restart.yml --limit db1")


def test_a_run_whose_process_exists_is_not_over() -> None:
    """The lock of a run in another terminal must not be taken over automatically."""
    assert not controller_run.is_over(operation_in_worker())


def test_a_run_that_was_killed_is_over() -> None:
    """Otherwise an operator who has interrupted a run must wait ten minutes for its lock."""
    sleeper = subprocess.Popen(["sleep", "60"])
    holder = replace(operation_in_worker(), pid=sleeper.pid, started=controller_run._started(sleeper.pid))
    assert not controller_run.is_over(holder)
    sleeper.kill()
    sleeper.wait()
    assert controller_run.is_over(holder)


def test_a_run_whose_process_is_hidden_is_not_over(monkeypatch: pytest.MonkeyPatch) -> None:
    """Some machines hide the processes of other users."""
    holder = replace(operation_in_worker(), started="1")
    monkeypatch.setattr(controller_run, "_started", lambda _pid: "")
    signaled_pids: list[int] = []

    def kill(pid: int, _signal: int) -> None:
        signaled_pids.append(pid)
        raise PermissionError

    monkeypatch.setattr("os.kill", kill)
    assert not controller_run.is_over(holder)
    assert signaled_pids


def test_a_run_in_another_pid_namespace_is_not_over(monkeypatch: pytest.MonkeyPatch) -> None:
    """Two containers can share a host name and boot id, and must not treat each other's runs as dead."""
    holder = replace(operation_in_worker(), pid=2**22 + 1, started="1")
    assert controller_run.is_over(holder)
    monkeypatch.setattr("os.readlink", lambda _path: "pid:[4711]")
    assert not controller_run.is_over(holder)


@pytest.mark.parametrize(
    "changed",
    [{"machine": "elsewhere boot"}, {"machine": ""}],
)
def test_a_run_on_another_machine_is_not_over(changed: dict[str, Any]) -> None:
    """A pid from another controller has no meaning on this controller."""
    assert not controller_run.is_over(replace(operation_in_worker(), pid=2**22 + 1, started="1", **changed))


def test_a_run_whose_pid_was_reused_is_over() -> None:
    assert controller_run.is_over(replace(operation_in_worker(), started="1"))


ORPHAN_SCRIPT = """
import multiprocessing, os, signal, time
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import controller_run

def task(playbook):
    while os.getppid() == playbook:
        time.sleep(0.01)
    print(controller_run._playbook_pid(), flush=True)

multiprocessing.get_context("fork").Process(target=task, args=(os.getpid(),)).start()
print(os.getpid(), flush=True)
os.kill(os.getpid(), signal.SIGKILL)
"""


def test_an_orphaned_task_still_reports_the_pid_of_its_playbook() -> None:
    """Pid 1 adopts orphans and never ends, so a lock with that pid would block the next run for ten minutes."""
    process = subprocess.run(
        [sys.executable, "-c", ORPHAN_SCRIPT],
        capture_output=True,
        text=True,
        timeout=60,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
    )
    playbook, reported_pid = process.stdout.split()
    assert reported_pid == playbook, process


def test_a_user_without_a_name_is_identified_by_uid(monkeypatch: pytest.MonkeyPatch) -> None:
    """In a container, the user may have no entry in passwd."""
    for name in ("SUDO_USER", "LOGNAME", "USER", "LNAME", "USERNAME"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr("pwd.getpwuid", lambda uid: {}[uid])
    assert controller_run.this_run().who == "uid %d" % os.getuid()
