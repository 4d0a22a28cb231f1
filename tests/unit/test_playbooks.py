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
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.horaedb.cluster.plugins.lookup import run

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLAYBOOKS = sorted(path for path in (ROOT / "playbooks").glob("*.yml") if path.name != "bundle.yml")


def load(path: pathlib.Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def plays(path: pathlib.Path) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the plays of a playbook and its imports, each with its file."""
    for play in load(path):
        if "hosts" in play:
            yield path.name, play
        else:
            yield from plays(path.parent / play["ansible.builtin.import_playbook"])


def task_files(tasks: list[dict[str, Any]], folder: pathlib.Path = ROOT) -> Iterator[pathlib.Path]:
    """Yield the files that the tasks import or include, except for the operator's hooks."""
    for task in tasks:
        yield from task_files([*task.get("block", ()), *task.get("rescue", ()), *task.get("always", ())], folder)
        for kind in ("import", "include"):
            if role := task.get("ansible.builtin.%s_role" % kind):
                yield ROOT / "roles" / role["name"].removeprefix("horaedb.cluster.") / "tasks" / (role.get("tasks_from", "main") + ".yml")
            if (name := task.get("ansible.builtin.%s_tasks" % kind)) and "horaedb_cluster_hooks" not in name:
                yield folder / (name["file"] if isinstance(name, dict) else name)


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_every_playbook_resolves_custom_group_names_first(path: pathlib.Path) -> None:
    """Otherwise the first play has no hosts if the groups have other names, and its checks are skipped."""
    assert next(plays(path))[0] == "find_hosts.yml"


def test_every_included_file_exists_under_its_literal_name() -> None:
    """Ansible only notices a missing file when a run reaches the include."""
    files = [file for path in PLAYBOOKS for _file, play in plays(path) for file in task_files(play["tasks"])]
    files += [file for path in ROOT.glob("roles/*/tasks/*.yml") for file in task_files(load(path), path.parent)]
    assert files and [file for file in files if not file.exists()] == []


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_a_failure_under_the_lock_releases_it_and_ends_the_run(path: pathlib.Path) -> None:
    is_locked = False
    for file, play in plays(path):
        # These plays release the lock, or run after its end.
        if is_locked and play["name"] not in ("Release the lock during a manual downtime", "Set up the monitoring", "Set up the backups", "Remove the monitoring"):
            assert play.get("any_errors_fatal") or play.get("serial") == 1, play["name"]
            assert all("fail" in [file.stem for file in task_files(task.get("rescue", []))] for task in play["tasks"]), play["name"]
        is_locked = is_locked or file == "preflight_and_lock.yml"


def test_plays_on_the_hosts_take_the_keywords_of_the_users_play() -> None:
    keywords = {name: "{{ lookup('horaedb.cluster.run', 'keyword', '%s') }}" % name for name in ("become", "become_method", "remote_user")}
    without_keywords = {file for path in PLAYBOOKS for file, play in plays(path) if not keywords.items() <= play.items()}
    assert without_keywords == {"find_hosts.yml", "report.yml", "validate.yml"}


def test_the_lookup_run_lists_exactly_the_values_in_use() -> None:
    files = [path for folder in ("playbooks", "roles") for path in (ROOT / folder).rglob("*") if path.suffix in (".yml", ".j2")]
    used_names = {name for path in files for name in re.findall(r"'horaedb.cluster.run', '(\w+)'", path.read_text(encoding="utf-8"))}
    assert used_names == {re.findall(r"\w+", note)[1] for note in yaml.safe_load(run.DOCUMENTATION)["notes"]}
    assert used_names <= set(dir(run.BackupState))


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
    play = DataLoader().load_from_file(str(ROOT / "playbooks" / "steps" / "converge.yml"), trusted_as_template=True)[0]
    variables = {**play["vars"], "preflight_result": {"lives": lives}, "preflight_host": {"state": state}}
    ready = Templar(variables=variables).template(variables["__horaemeta_ready"])
    assert ready == ("port" if later else "leader")


def test_no_template_uses_ansible_managed() -> None:
    """ansible_managed may contain several lines or the time, and each new value would create another generation."""
    for path in (ROOT / "roles").rglob("*.j2"):
        assert not re.search(r"\{\{[^}]*ansible_managed", path.read_text(encoding="utf-8")), path


def test_steps_that_take_a_host_down_run_the_operators_hooks() -> None:
    serial_plays = {play["name"]: play for path in PLAYBOOKS for _file, play in plays(path) if "serial" in play}
    steps = {name: [file.stem for file in task_files(play["tasks"][0]["block"])] for name, play in serial_plays.items()}
    without_hooks = {name for name, files in steps.items() if files[:1] + files[-1:] != ["before_host", "after_host"]}
    assert without_hooks == {"Reconcile the tables of HoraeMeta and the data nodes"}
