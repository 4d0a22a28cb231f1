"""The playbooks refuse --tags and --skip-tags. A playbook that imports them may use both."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
IMPORTING = """
- name: Monitoring
  hosts: all
  gather_facts: false
  tags: monitoring
  tasks: [{name: Nothing, ansible.builtin.meta: noop}]
- name: The cluster
  ansible.builtin.import_playbook: horaedb.cluster.validate
  tags: database
"""
VALIDATED = "data nodes: db1, db2, db3"


def play(folder: pathlib.Path, playbook: str, *options: str) -> tuple[int, bool]:
    """Return the exit code, and whether the inventory was validated."""
    (folder / "empty.cfg").touch()
    (folder / "importing.yml").write_text(IMPORTING)
    program = folder / "program"
    program.write_text("#!/bin/sh\n")
    programs = "horaemeta_binary=%s horaedb_binary=%s" % (program, program)
    environment = {**os.environ, "ANSIBLE_CONFIG": str(folder / "empty.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections")}
    command = [sys.executable, "-m", "ansible", "playbook", "-i", str(ROOT / "inventories" / "cluster"), playbook, "-e", programs, *options]
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, timeout=120, check=False)
    return result.returncode, VALIDATED in result.stdout


@pytest.mark.parametrize(
    ("playbook", "option"),
    [(str(ROOT / "playbooks" / "validate.yml"), "--tags"), ("horaedb.cluster.validate", "--skip-tags"), ("horaedb.cluster.bundle", "--tags")],
)
def test_tags_that_match_no_task_are_refused(playbook: str, option: str, tmp_path: pathlib.Path) -> None:
    """Otherwise `backup.yml --tags backup` saves nothing and succeeds."""
    assert play(tmp_path, playbook, option, "backup") == (2, False)


@pytest.mark.parametrize(("option", "validated"), [("--tags", False), ("--skip-tags", True)])
def test_an_importing_playbook_may_use_its_own_tags(option: str, validated: bool, tmp_path: pathlib.Path) -> None:
    assert play(tmp_path, "importing.yml", option, "monitoring") == (0, validated)


def test_the_tag_untagged_selects_everything(tmp_path: pathlib.Path) -> None:
    assert play(tmp_path, str(ROOT / "playbooks" / "validate.yml"), "--tags", "untagged") == (0, True)
