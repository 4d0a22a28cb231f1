"""The action plugin host_check, run through ansible-playbook."""

from __future__ import annotations

import os
import pathlib
import sys

import pytest

from tests.unit.action.playbook_runner import NONEMPTY_DIR, TWO_HOSTS, Play, hosts


def test_host_check_reports_existing_data_uid_and_python_version(play: Play) -> None:
    task = {"horaedb.cluster.host_check": {}, "register": "host_result", "ignore_errors": True}
    groups = {"horaemeta": hosts(11, "m1"), "horaedb": hosts(21, "d1", horaedb_data_dir=NONEMPTY_DIR), "others": hosts(31, "o1")}
    run = play(groups, [{"hosts": "all", "tasks": [task, play.save_task("host_result")]}])
    assert {host: (result["state"]["member_holds"], result["state"]["node_holds"]) for host, result in run.results.items()} == {
        "m1": (False, False),
        "d1": (False, True),
        "o1": (False, False),
    }
    state = run.results["m1"]["state"]
    assert (state["host"], state["uid"], tuple(state["python"])) == ("m1", os.getuid(), sys.version_info[:2])


def test_a_host_without_python_is_refused_in_one_line(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", ansible_python_interpreter="/nonexistent/python3"), "horaedb": hosts(21, "d1")}
    run = play(groups, [{"hosts": "horaemeta", "tasks": [{"horaedb.cluster.host_check": {}}]}])
    run.refused(("[host.python] m1: ", "/nonexistent/python3", "3.8"))


@pytest.mark.parametrize(
    ("sudo", "words"),
    [
        (
            "echo 'sudo: horae is not in the sudoers file' >&2",
            ("[host.become] m1: ", "horae is not in the sudoers file", "ansible_become_password"),
        ),
        # sudo succeeds, but the target account can't run commands.
        (
            "echo \"$*\" | grep -a -o 'BECOME-SUCCESS-[a-z]*' | head -n 1; echo 'This account is not available.'",
            ("[host.shell] m1: ", "This account is not available"),
        ),
    ],
)
def test_a_failing_sudo_or_login_shell_is_reported_with_its_output(play: Play, tmp_path: pathlib.Path, sudo: str, words: tuple[str, ...]) -> None:
    exe = tmp_path / "sudo"
    exe.write_text("#!/bin/sh\n%s\nexit 1\n" % sudo)
    exe.chmod(0o755)
    task = {"horaedb.cluster.host_check": {}}
    run = play(TWO_HOSTS, [{"hosts": "m1", "tasks": [task]}], ansible_become=True, ansible_become_exe=str(exe), ansible_become_user="nobody")
    run.refused("1 finding", *words)


def test_login_output_does_not_corrupt_the_host_state(play: Play, tmp_path: pathlib.Path) -> None:
    """Output from .bashrc or a terminal title sequence must not hide the host's result."""
    exe = tmp_path / "sudo"
    exe.write_text("#!/bin/sh\nwhile [ \"$1\" != /bin/sh ]; do shift; done\necho machine=motd\nprintf '\\033]0;m1\\007'\nexec \"$@\"\n")
    exe.chmod(0o755)
    task = {"horaedb.cluster.host_check": {}, "register": "host_result", "ignore_errors": True}
    become = {"ansible_become": True, "ansible_become_exe": str(exe), "ansible_become_user": "nobody"}
    run = play(TWO_HOSTS, [{"hosts": "m1", "tasks": [task, {**play.save_task("host_result"), "become": False}]}], **become)
    assert run.results["m1"]["state"]["uid"] == os.getuid(), run.text
