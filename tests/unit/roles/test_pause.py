"""`horaedb_cluster_pause: ask` at a terminal, as used by every playbook that works on one host at a time."""

from __future__ import annotations

import os
import pathlib
import select
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
HOSTS = ("one", "two")
VARIABLES = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
QUESTION = "Enter: continue with two. Ctrl+C and A: stop here"


def tasks(folder: pathlib.Path) -> list[dict[str, object]]:
    """Return the tasks for one host. They create a file named after the host."""
    role = {"name": "horaedb.cluster.operation"}
    return [
        {"ansible.builtin.include_role": {**role, "tasks_from": "before_host"}},
        {"ansible.builtin.file": {"path": "%s/{{ inventory_hostname }}" % folder, "state": "touch", "mode": "0600"}},
        {"ansible.builtin.include_role": {**role, "tasks_from": "after_host"}},
    ]


@contextmanager
def playbook_in_terminal(folder: pathlib.Path) -> Iterator[subprocess.Popen[bytes]]:
    play = {"hosts": "all", "gather_facts": False, "serial": 1, "tasks": tasks(folder)}
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": dict.fromkeys(HOSTS), "vars": VARIABLES}}))
    (folder / "ansible.cfg").write_text("[defaults]\n")
    command = ["env", "--default-signal=INT", sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "play.yml", "-e", "horaedb_cluster_pause=ask"]
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"),
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "ANSIBLE_NOCOLOR": "1",
    }
    # `script` runs the command in its own terminal and forwards stdin to that terminal.
    terminal_command = ["script", "--quiet", "--return", "--flush", "--command", shlex.join(command), "/dev/null"]
    with subprocess.Popen(terminal_command, cwd=folder, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.kill()


def send_until(process: subprocess.Popen[bytes], keys: bytes, expected_text: str) -> None:
    """Send `keys` after each second of silence, until the process prints `expected_text` or exits. Ansible drops input that arrives before it listens."""
    output, deadline = b"", time.monotonic() + 60
    while not expected_text or expected_text.encode() not in output:
        assert process.stdin and process.stdout
        while not select.select([process.stdout], [], [], 1)[0]:
            assert time.monotonic() < deadline, output.decode()
            process.stdin.write(keys)
            process.stdin.flush()
        if not (chunk := os.read(process.stdout.fileno(), 4096)):
            break
        output += chunk
    assert expected_text.encode() in output, output.decode()


@pytest.mark.parametrize(
    ("keys", "rc", "touched"), [([b"\r"], 0, HOSTS), ([b"\x03", b"a"], 1, HOSTS[:1])], ids=["continue", "abort"]
)
def test_the_next_host_waits_until_the_operator_has_answered(tmp_path: pathlib.Path, keys: list[bytes], rc: int, touched: tuple[str, ...]) -> None:
    """The first host doesn't wait, and Ctrl+C followed by A stops the run."""
    with playbook_in_terminal(tmp_path) as process:
        send_until(process, b"", QUESTION)
        assert [host for host in HOSTS if (tmp_path / host).exists()] == ["one"]
        for key, answer in zip(keys, ["'A' to abort"] * (len(keys) - 1) + [""]):
            send_until(process, key, answer)
        assert bool(process.wait(60)) == bool(rc)
    assert tuple(host for host in HOSTS if (tmp_path / host).exists()) == touched
