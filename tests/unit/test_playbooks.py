"""Rules for all playbooks: Ansible can list them, they resolve the cluster's groups first, and their plays are valid."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from jinja2 import Environment

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLAYBOOKS = sorted(path for path in (ROOT / "playbooks").glob("*.yml") if path.name != "bundle.yml")


def plays(path: pathlib.Path, step: dict[str, Any] | None = None) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the plays of a playbook and its imports, each with its file and the fields of its step."""
    for play in yaml.safe_load(path.read_text(encoding="utf-8")):
        if "hosts" in play:
            yield path.name, {**play, **(step or {})}
        else:
            yield from plays(path.parent / play["ansible.builtin.import_playbook"], play.get("vars", {}).get("__step"))


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_every_playbook_resolves_custom_group_names_first(path: pathlib.Path) -> None:
    """Otherwise the first play has no hosts if the groups have other names, and its checks are skipped."""
    assert next(plays(path))[0] == "find_hosts.yml"


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_every_play_has_a_name_and_every_step_its_tasks(path: pathlib.Path) -> None:
    for _file, play in plays(path):
        assert "{{" not in play["name"]
        assert "role" not in play or (ROOT / "roles" / play["role"] / "tasks" / (play["tasks"] + ".yml")).exists()


@pytest.mark.parametrize("paths", [PLAYBOOKS, [ROOT / "site.yml"]], ids=["playbooks", "site.yml"])
def test_playbooks_can_be_listed_from_another_directory(paths: list[pathlib.Path], tmp_path: pathlib.Path) -> None:
    """The playbooks must find their roles without the checkout's ansible.cfg. One process lists them all, because each start takes seconds."""
    (tmp_path / "empty.cfg").touch()
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment.update(ANSIBLE_CONFIG=str(tmp_path / "empty.cfg"), ANSIBLE_HOME=str(tmp_path / "home"))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", str(ROOT / "inventories" / "cluster")]
    command += [*map(str, paths), "--list-hosts", "--list-tasks", "--list-tags"]
    result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    listed = dict(part.split("\n", 1) for part in result.stdout.split("\nplaybook: ")[1:])
    assert set(listed) == set(map(str, paths))
    for path, listing in listed.items():
        assert all(word in listing for word in ("meta1", "tasks:", "TASK TAGS:")), (path, listing)


@pytest.mark.parametrize(
    ("lives", "state", "later"),
    [(False, {"member_holds": False}, True), (False, {"member_holds": True}, False), (True, {"member_holds": False}, False), (False, {}, False)],
)
def test_only_new_members_of_a_new_cluster_skip_waiting_for_a_leader(lives: bool, state: dict[str, bool], later: bool) -> None:
    """Members that come back with their data must wait for a leader, because the next steps query the leader for forgotten shards."""
    play = next(play for _file, play in plays(ROOT / "playbooks" / "steps" / "converge.yml"))
    ready = Environment(autoescape=False).from_string(play["ready"]).render(preflight_result={"lives": lives}, preflight_host={"state": state})
    assert ready == ("port" if later else "leader")


def test_no_template_uses_ansible_managed() -> None:
    """ansible_managed may contain several lines or the time, and each new value would create another generation."""
    for path in (ROOT / "roles").rglob("*.j2"):
        assert not re.search(r"\{\{[^}]*ansible_managed", path.read_text(encoding="utf-8")), path


def test_steps_that_take_a_host_down_run_the_operators_hooks() -> None:
    serial = [(file, play) for path in PLAYBOOKS for file, play in plays(path) if "serial" in play]
    assert {file for file, _play in serial} == {"one_at_a_time.yml"}
    assert {play["tasks"] for _file, play in serial if not play.get("hooks", True)} == {"reconcile_tables", "write_copy"}


def test_a_harmless_failure_is_not_reported_as_the_cause_of_a_later_one() -> None:
    [task] = yaml.safe_load((ROOT / "roles/operation/tasks/settle_shards.yml").read_text(encoding="utf-8"))
    assert task["rescue"][-1]["ansible.builtin.set_fact"] == {"ansible_failed_result": {}}
