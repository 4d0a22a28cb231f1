"""The output of the `progress` callback while ansible-playbook waits."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.callback import progress

from tests.unit.action.playbook_runner import ansible


@pytest.fixture
def playbook_dir(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
    monkeypatch.setenv("HORAEDB_PROGRESS_EVERY", "0.6")
    tasks = [
        {"name": "Be quick", "ansible.builtin.command": "true"},
        {"name": "Wait for an election", "ansible.builtin.command": "sleep {{ 3 if inventory_hostname == 'meta1' else 0 }}"},
    ]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    return tmp_path


def run_playbook(folder: pathlib.Path, hosts: str) -> subprocess.CompletedProcess[str]:
    interpreter = "ansible_python_interpreter=" + sys.executable
    return ansible(folder, "playbook", "-i", hosts, "-c", "local", "-e", interpreter, "play.yml", ANSIBLE_CALLBACKS_ENABLED="horaedb.cluster.progress")


def test_progress_names_the_task_and_only_the_unfinished_hosts(playbook_dir: pathlib.Path) -> None:
    result = run_playbook(playbook_dir, "meta1,meta2,")
    assert result.returncode == 0, result.stdout + result.stderr
    progress_lines = [line for line in result.stdout.splitlines() if line.startswith("still at work after ")]
    assert progress_lines and progress_lines[-1].endswith(" s on meta1: Wait for an election"), result.stdout


def test_a_failed_run_starts_the_log_collection_once(playbook_dir: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """There is no cluster here, so the collection fails too. That failure is reported and doesn't change the exit code."""
    monkeypatch.setenv("HORAEDB_PROGRESS_SUPPORT", "true")
    (playbook_dir / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.command": "false"}]}]))
    result = run_playbook(playbook_dir, "meta1,")
    assert result.returncode == 2
    assert result.stdout.count("collecting logs and state") == 1 and "that failed: " in result.stdout


@pytest.mark.parametrize("has_archive", [True, False])
def test_the_support_archive_is_named_only_if_it_exists(has_archive: bool, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """support.yml fails if a host is unreachable, but it may still have written an archive for the other hosts."""
    archive = tmp_path / "defaultCluster-support.tar.gz"
    if has_archive:
        archive.touch()
    monkeypatch.setattr(sys, "executable", fake_interpreter(tmp_path, "echo 'TASK [Write the archive %s] ****'\nexit 4\n" % archive))
    messages: list[str] = []
    callback = progress.CallbackModule()
    monkeypatch.setattr(callback, "get_option", {"support": True}.get)
    monkeypatch.setattr(callback._display, "display", messages.append)
    callback.v2_playbook_on_stats(SimpleNamespace(failures={}, dark={"meta3": 1}))
    assert messages[-1].startswith("it is in %s" % archive if has_archive else "that failed: ")


def fake_interpreter(folder: pathlib.Path, text: str) -> str:
    """Write a shell script that replaces the Python interpreter, and return its path."""
    (folder / "program").write_text("#!/bin/sh\n" + text)
    (folder / "program").chmod(0o755)
    return str(folder / "program")


def test_a_background_playbook_has_no_terminal(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise it could prompt for a vault password on the terminal to which the main run writes."""
    monkeypatch.setattr(sys, "executable", fake_interpreter(tmp_path, "readlink /proc/$$/fd/0\necho $$\ncut -d ' ' -f 6 /proc/$$/stat\n"))
    source, process, session = progress._run("some.playbook").stdout.split()
    assert (source, session) == ("/dev/null", process)


# Exits while the background playbook is still running, like a run that has finished or was interrupted.
EXITING_RUN_SCRIPT = """
import os, sys, threading, time
from ansible_collections.horaedb.cluster.plugins.callback import progress
sys.executable = sys.argv[1]
# As on a busy machine, the run exits before the thread continues after the start.
start = progress.subprocess.Popen
progress.subprocess.Popen = lambda *arguments, **options: (start(*arguments, **options), time.sleep(0.5))[0]
threading.Thread(target=progress._run, args=("some.playbook",), daemon=True).start()
while not os.path.exists("begun"):
    time.sleep(0.01)
"""


def test_a_background_playbook_and_its_children_exit_with_the_run(tmp_path: pathlib.Path) -> None:
    """They don't share the run's terminal, so they could outlive the run."""
    os.mkfifo(tmp_path / "held")
    # The reader gets EOF once every process that has the FIFO open for writing has exited.
    with subprocess.Popen(["cat", "held"], cwd=tmp_path) as reader:
        sleeping_program = fake_interpreter(tmp_path, "exec 3>held\n: >begun\nsleep 60\nsleep 60\n")
        environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
        try:
            subprocess.run([sys.executable, "-c", EXITING_RUN_SCRIPT, sleeping_program], cwd=tmp_path, env=environment, timeout=60, check=True)
            assert reader.wait(10) == 0
        finally:
            reader.kill()
