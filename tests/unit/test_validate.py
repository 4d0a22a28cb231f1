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
    "monitoring.host": "horaedb_monitoring_group=monitors",
    "environment.unknown": '{"horaedb_environment": {"HORAEDB_SERVER_ADDRESS": "192.0.2.1"}}',
}


class Controller:
    """A controller whose ssh records that it was called, and then fails."""

    def __init__(self, folder: pathlib.Path) -> None:
        self._called = folder / "called"
        self._ssh = folder / "ssh"
        self._ssh.write_text("#!/bin/sh\ntouch '%s'\nexit 255\n" % self._called)
        self._ssh.chmod(0o755)
        program = folder / "program"
        program.write_text("#!/bin/sh\n")
        self._variables = "horaemeta_binary=%s horaedb_binary=%s" % (program, program)

    def play(self, playbook: str, *extra: str, options: tuple[str, ...] = ()) -> subprocess.CompletedProcess[str]:
        variables = [argument for assignment in (self._variables, *extra) for argument in ("-e", assignment)]
        command = [sys.executable, "-m", "ansible", "playbook", "-i", str(ROOT / "inventories" / "cluster"), str(ROOT / playbook), *variables, *options]
        environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"), "ANSIBLE_SSH_EXECUTABLE": str(self._ssh)}
        return subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, timeout=120, check=False)

    def has_connected(self) -> bool:
        return self._called.exists()


@pytest.fixture
def controller(tmp_path: pathlib.Path) -> Controller:
    return Controller(tmp_path)


def test_a_valid_inventory_is_summarized_without_a_connection(controller: Controller) -> None:
    """The summary proves that validate.yml checked the inventory."""
    result = controller.play("playbooks/validate.yml")
    assert result.returncode == 0, result.stdout + result.stderr
    assert "data nodes: db1, db2, db3" in result.stdout
    assert not controller.has_connected()


@pytest.mark.parametrize("playbook", ["playbooks/validate.yml", "site.yml"])
def test_all_mistakes_are_reported_before_any_connection(controller: Controller, tmp_path: pathlib.Path, playbook: str) -> None:
    """Every kind of rule must run. Neither another mistake nor an unreachable host may hide a mistake."""
    (tmp_path / "hosts.yml").write_text("horeadb: {hosts: {spare: }}")
    (tmp_path / "group_vars" / "all").mkdir(parents=True)
    for name in ("all.yml", "all/more.yml"):
        (tmp_path / "group_vars" / name).write_text("horaedb_http_port: 5440")
    result = controller.play(playbook, *BROKEN.values(), options=("-i", str(tmp_path / "hosts.yml"), "-i", "/nowhere/hosts.yml"))
    assert result.returncode != 0
    for rule in (*BROKEN, "inventory.group", "inventory.hidden", "inventory.unread"):
        assert "[%s]" % rule in result.stdout + result.stderr, result.stdout + result.stderr
    assert not controller.has_connected()


def test_site_connects_if_the_inventory_is_valid(controller: Controller) -> None:
    """Control for the two tests above: they prove nothing unless Ansible connects through the fake ssh."""
    assert controller.play("site.yml").returncode != 0
    assert controller.has_connected()


def test_a_member_that_is_still_in_the_inventory_is_not_removed(controller: Controller) -> None:
    """The member's host may be dead, so remove_member.yml must name the next step before it connects."""
    result = controller.play("playbooks/remove_member.yml", "horaemeta_remove=meta3")
    assert result.returncode != 0
    assert "group horaemeta" in result.stdout + result.stderr, result.stdout + result.stderr
    assert not controller.has_connected()
