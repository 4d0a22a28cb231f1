"""Playbooks that stop data nodes, in a cluster with remote storage."""

from __future__ import annotations

import pathlib
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from tests.unit.action.test_checks import Play, hosts
from tests.unit.helpers.model_inventory import REMOTE

ROOT = pathlib.Path(__file__).resolve().parents[3]


def load(path: str) -> Any:
    return DataLoader().load_from_file(str(ROOT / path), trusted_as_template=True)


@pytest.mark.parametrize(
    ("playbook", "options", "is_checked"),
    [
        ("stop", {}, False),
        ("destroy", {}, False),
        # The other data nodes must open this node's shards from the remote storage.
        ("remove_node", {}, True),
        ("downtime", {"horaedb_downtime": "begin"}, True),
        ("downtime", {"horaedb_downtime": "end"}, True),
        ("downtime", {"horaedb_downtime_reboot": True}, True),
        ("site", {}, True),
    ],
)
def test_only_stop_and_destroy_skip_the_remote_storage_check(playbook: str, options: dict[str, Any], is_checked: bool) -> None:
    """A cluster must be stoppable while its storage is unreachable. A single data node must not be stopped if no other node could open its shards."""
    [preflight] = [play for play in load("playbooks/%s.yml" % playbook) if "preflight_and_lock" in play.get("ansible.builtin.import_playbook", "")]
    [condition] = [task["vars"]["__preflight_needs"]["storage"] for task in load("roles/preflight/tasks/for_playbook.yml") if "test_hosts" in str(task)]
    variables = {**load("roles/preflight/defaults/main.yml"), "preflight_result": {"remote": ["db1"]}, **options, **preflight.get("vars", {})}
    assert Templar(loader=None, variables=variables).template(condition) is is_checked


@pytest.mark.parametrize("remote", [True, False])
def test_a_data_backup_is_refused_with_remote_storage(tmp_path: pathlib.Path, remote: bool) -> None:
    """Otherwise backup_data.yml would stop data nodes to write archives without rows."""
    groups = {"horaemeta": hosts(11, "m1"), "horaedb": hosts(21, "d1")}
    role = {"name": "horaedb.cluster.maintenance", "tasks_from": "validate_data_work", "rolespec_validate": False}
    tasks = [{"ansible.builtin.include_role": role, "vars": {"maintenance_data": "save"}}]
    store = {**REMOTE["horaedb_object_store"], "key_id": "id", "key_secret": "canary"}
    variables = {**REMOTE, "horaedb_object_store": store, "horaemeta_topology_type": "dynamic", "horaedb_data_backup_dir": "/mnt"} if remote else {}
    result = Play(tmp_path)(groups, [{"hosts": "horaedb", "tasks": tasks}], **variables)
    result.refused("data of d1 is in remote storage" if remote else "horaedb_data_backup_dir=/mnt/backups")
