"""Directories that are links."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options

FILES = [{"path": "/etc/tmpfiles.d/tiny.conf", "content": "d /opt/data 0750 tiny tiny -\n", "mode": "0644", "apply": "tmpfiles"}]


@pytest.mark.parametrize(
    ("content", "foreign_path", "is_taken"),
    [("", "", True), ("lost+found", "", True), ("files", "", False), ("", "/opt/.", False), ("", "/opt/data/.", False)],
    ids=["empty", "new file system", "in use", "link of another user", "directory of another user"],
)
def test_the_daemon_gets_the_target_of_a_link_only_if_it_is_new(
    host: FakeHost, monkeypatch: pytest.MonkeyPatch, content: str, foreign_path: str, is_taken: bool
) -> None:
    host.file("/disk/" + content).mkdir(parents=True)
    host.file("/opt/data").symlink_to("../disk")
    stat = host.stat
    monkeypatch.setattr(host, "stat", lambda path: replace(stat(path), uid=600) if path == foreign_path else stat(path))
    converge(host, options(files=FILES))
    assert (["install", "-d", "-m", "0750", "-o", "tiny", "-g", "tiny", "/opt/data/."] in host.commands) is is_taken


def test_a_linked_install_directory_is_unchanged_the_second_time(host: FakeHost) -> None:
    host.file("/disk").mkdir()
    host.file("/opt/tiny").symlink_to("../disk")
    converge(host, options())
    assert converge(host, options())["steps"] == []


def test_a_removal_keeps_the_link_to_the_install_directory(host: FakeHost) -> None:
    host.file("/disk").mkdir()
    host.file("/opt/tiny").symlink_to("../disk")
    converge(host, options())
    assert "/opt/tiny" in converge(host, options(state="absent"))["kept"] and host.names("/disk") == []
