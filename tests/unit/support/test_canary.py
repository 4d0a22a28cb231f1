"""The search for secrets must find planted secrets. A search that never finds anything would let every test pass."""

from __future__ import annotations

import base64
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from types import SimpleNamespace
from typing import Any

import pytest

from tests.support import canary

SECRET = canary.PREFIX + "planted"


class FakeHost:
    """A fake host that answers from a table, which maps a word of the command to the output."""

    def __init__(self, answers: Mapping[str, str]) -> None:
        self._answers = answers

    def run(self, command: str) -> Any:
        outputs = [text for word, text in self._answers.items() if word in command]
        return SimpleNamespace(stdout="\n".join(outputs + [canary._SEARCHED] * ("setpriv" in command)))

    def check_output(self, command: str) -> str:
        return str(self.run(command).stdout)


class LocalHost:
    """This machine as a host, without systemctl and journalctl."""

    def run(self, command: str) -> Any:
        return subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False)

    def check_output(self, command: str) -> str:
        return "" if command.startswith(("systemctl", "journalctl")) else str(self.run(command).stdout)


def test_a_clean_host_has_no_leaks() -> None:
    assert canary.leaks_on(FakeHost({"stat -c": "640 root /opt/horaedb/generations/x/horaedb.toml"})) == []


@pytest.mark.parametrize(
    ("place", "output", "finding"),
    [
        ("ps axww", "podman run --env=A=" + SECRET, "the process list"),
        ("systemctl show", "Environment=A=" + SECRET, "systemctl show"),
        ("journalctl", "MESSAGE=" + SECRET, "the journal"),
        ("-readable", "/var/log/x", "/var/log/x can be read by anybody"),
        ("find /proc", "/proc/7/environ", "/proc/7/environ can be read by anybody"),
        ("stat -c", "644 root /etc/x", "/etc/x holds a secret, and is root's with mode 644"),
        ("stat -c", "640 horaedb /etc/x", "is horaedb's"),
        ("stat -c", "660 root /etc/x", "mode 660"),
    ],
)
def test_a_secret_planted_on_a_host_is_found(place: str, output: str, finding: str) -> None:
    assert finding in "\n".join(canary.leaks_on(FakeHost({place: output})))


def test_a_search_that_did_not_run_fails() -> None:
    host = FakeHost({})
    host.run = lambda _command: SimpleNamespace(stdout="")  # type: ignore[method-assign]
    with pytest.raises(AssertionError, match="search failed"):
        canary.leaks_on(host)


@pytest.fixture
def folder() -> Iterator[pathlib.Path]:
    """A folder that every user can read. tmp_path can't be one: each pytest that starts on this machine closes its parent to other users."""
    with tempfile.TemporaryDirectory() as name:
        os.chmod(name, 0o755)
        yield pathlib.Path(name)


def test_the_search_commands_find_secrets_on_a_real_machine(folder: pathlib.Path) -> None:
    assert os.geteuid() == 0, "run this test as root, because it becomes the user nobody"
    for name, mode in (("open", 0o644), ("closed", 0o640)):
        (folder / name).write_text(SECRET)
        (folder / name).chmod(mode)
    process = subprocess.Popen([sys.executable, "-c", "input()", SECRET], stdin=subprocess.PIPE)
    try:
        leaks = canary.leaks_on(LocalHost(), [str(folder)])
    finally:
        process.communicate(b"\n")
    assert len([leak for leak in leaks if leak.startswith("the process list")]) == 1, leaks
    assert "%s can be read by anybody" % (folder / "open") in leaks
    assert "%s holds a secret, and is root's with mode 644" % (folder / "open") in leaks
    assert not [leak for leak in leaks if str(folder / "closed") in leak]
    assert sorted(canary.holders(LocalHost(), [str(folder)])) == [str(folder / "closed"), str(folder / "open")]


def test_a_secret_in_etcd_is_found(monkeypatch):
    def pair(key: str, value: str) -> dict[str, str]:
        return {part: base64.b64encode(text.encode()).decode() for part, text in (("key", key), ("value", value))}

    kvs = [pair("/ansible/horaedb.cluster/c/assignment", "{}")]
    monkeypatch.setattr(canary, "post", lambda _url, _body: {"kvs": kvs})
    assert canary.leaks_in_etcd("192.0.2.1") == []
    kvs.append(pair("/ansible/horaedb.cluster/c/journal/1", SECRET))
    assert len(canary.leaks_in_etcd("192.0.2.1")) == 1
    del kvs[:]
    with pytest.raises(AssertionError, match="proves nothing"):
        canary.leaks_in_etcd("192.0.2.1")


def test_a_long_line_is_shortened_around_the_secret() -> None:
    [leak] = canary.leaks("output", "x" * 5000 + SECRET + "y" * 5000)
    assert SECRET in leak and len(leak) < 250
