"""Mistakes in the inventory are reported before any connection to a host."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Mistakes for -e, by the rule that refuses them.
BROKEN = {
    "count.static": "horaemeta_default_cluster_node_count=5",
    "inventory.variable": "horaedb_dowtime=end",
    "inventory.cut-off": "horaemeta_snapshot_calendar=*-*-* 03:00",
    "value.type": "horaemeta_keep_generations=many",
    "value.host": "horaedb_forget_tables=db9",
    "value.hook": '{"horaedb_cluster_hooks": {"after_host": "/nowhere/hook.yml"}}',
    "paths.shared": "horaedb_data_dir=/var/lib",
    "artifact.binary": "horaedb_binary=/bin/true",
    "repair.assignment": "horaedb_assignment_file=/nowhere/assignment.json",
    "users.value": '{"horaedb_users": {"a,b": "secret"}}',
    "environment.unknown": '{"horaedb_environment": {"HORAEDB_SERVER_ADDRESS": "192.0.2.1"}}',
}


class Controller:
    """Its ssh notes that it was called, and fails."""

    def __init__(self, folder: pathlib.Path) -> None:
        self._called = folder / "called"
        self._ssh = folder / "ssh"
        self._ssh.write_text("#!/bin/sh\ntouch '%s'\nexit 255\n" % self._called)
        self._ssh.chmod(0o755)
        program = folder / "program"
        program.write_text("#!/bin/sh\n")
        self._variables = "horaemeta_binary=%s horaedb_binary=%s" % (program, program)

    def play(self, playbook: str, *extra: str, options: tuple[str, ...] = ()) -> subprocess.CompletedProcess[str]:
        variables = [argument for one in (self._variables, *extra) for argument in ("-e", one)]
        command = [sys.executable, "-m", "ansible", "playbook", "-i", str(ROOT / "inventories" / "cluster"), str(ROOT / playbook), *variables, *options]
        environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"), "ANSIBLE_SSH_EXECUTABLE": str(self._ssh)}
        return subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, timeout=120, check=False)

    def has_connected(self) -> bool:
        return self._called.exists()


@pytest.fixture
def controller(tmp_path: pathlib.Path) -> Controller:
    return Controller(tmp_path)


def test_a_good_inventory_is_described(controller: Controller) -> None:
    """Breaks when validate.yml ends well without having judged anything."""
    done = controller.play("playbooks/validate.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "data nodes: db1, db2, db3" in done.stdout
    assert not controller.has_connected()


@pytest.mark.parametrize("playbook", ["playbooks/validate.yml", "site.yml"])
def test_all_mistakes_are_reported_before_any_connection(controller: Controller, tmp_path: pathlib.Path, playbook: str) -> None:
    """Breaks when a kind of rule isn't called, when one mistake hides another, or when unreachable hosts hide the mistakes."""
    (tmp_path / "hosts.yml").write_text("horeadb: {hosts: {spare: }}")
    (tmp_path / "group_vars" / "all").mkdir(parents=True)
    for name in ("all.yml", "all/more.yml"):
        (tmp_path / "group_vars" / name).write_text("horaedb_http_port: 5440")
    done = controller.play(playbook, *BROKEN.values(), options=("-i", str(tmp_path / "hosts.yml"), "-i", "/nowhere/hosts.yml"))
    assert done.returncode != 0
    for rule in (*BROKEN, "inventory.group", "inventory.hidden", "inventory.unread"):
        assert "[%s]" % rule in done.stdout + done.stderr, done.stdout + done.stderr
    assert not controller.has_connected()


def test_site_connects_when_nothing_is_wrong(controller: Controller) -> None:
    """Breaks when the two tests above prove nothing, because ssh isn't what connects."""
    assert controller.play("site.yml").returncode != 0
    assert controller.has_connected()


def test_a_member_that_is_still_in_the_inventory_is_not_removed(controller: Controller) -> None:
    """Breaks when the dead host of such a member makes remove_member.yml fail before it names the next step."""
    done = controller.play("playbooks/remove_member.yml", "horaemeta_remove=meta3")
    assert done.returncode != 0
    assert "group horaemeta" in done.stdout + done.stderr, done.stdout + done.stderr
    assert not controller.has_connected()
