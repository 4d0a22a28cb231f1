"""The preflight role, and the roles that depend on its result, run through ansible-playbook."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest

from tests.unit.action.playbook_runner import NONEMPTY_DIR, TWO_HOSTS, Play, needs_root


def test_variables_passed_to_the_preflight_role_are_checked(play: Play) -> None:
    """The other roles include preflight, so it must check the values that their caller sets."""
    role = {"role": "horaedb.cluster.preflight", "vars": {"horaemeta_default_cluster_node_count": 4}}
    run = play(TWO_HOSTS, [{"hosts": "all", "roles": [role]}])
    run.refused(("[count.static] m1: ", " 4"))


def preflight_plays(*groups: str) -> list[dict[str, Any]]:
    """Return one play per group, as in a playbook that includes the roles one after the other."""
    return [{"hosts": group, "roles": ["horaedb.cluster.preflight"]} for group in groups]


@needs_root
def test_a_play_without_an_operation_reports_its_original_failure(play: Play) -> None:
    """A copied rolling restart that uses no lock or journal must not fail with an error about a missing operation."""
    block = {
        "block": [{"ansible.builtin.fail": {"msg": "the disk is full"}}],
        "rescue": [{"ansible.builtin.include_role": {"name": "horaedb.cluster.operation", "tasks_from": "fail"}}],
    }
    check_task = {"horaedb.cluster.topology_check": {"live": False}, "register": "preflight_result"}
    run = play(TWO_HOSTS, [{"hosts": "all", "tasks": [check_task, block]}])
    run.refused("d1: the disk is full")
    assert "option operation" not in run.text, run.text


@needs_root
def test_a_restore_without_a_source_is_refused_and_ends_with_the_last_message(play: Play) -> None:
    """A playbook that includes the tasks of the restore directly hasn't chosen a source yet."""
    block = {
        "block": [{"ansible.builtin.include_role": {"name": "horaedb.cluster.horaemeta", "tasks_from": "restore"}}],
        "rescue": [{"ansible.builtin.include_role": {"name": "horaedb.cluster.operation", "tasks_from": "fail"}}],
        "vars": {"__operation_last_message": "the list of sources"},
    }
    check_task = {"horaedb.cluster.topology_check": {"live": False}, "register": "preflight_result"}
    run = play(TWO_HOSTS, [{"hosts": "m1", "tasks": [check_task, block]}])
    run.refused("-e horaemeta_restore_from=PATH", ("fatal: [m1]", "the list of sources"))
    assert "changed=0" in run.text, run.text


@pytest.mark.parametrize("role", ["horaemeta", "horaedb", "shard_keeper", "meta_proxy"])
def test_a_role_refuses_to_run_without_preflight(play: Play, role: str) -> None:
    """--start-at-task can skip the checks. The role must then fail before it changes a host, and not with an undefined variable."""
    task = {"ansible.builtin.import_role": {"name": "horaedb.cluster." + role, "tasks_from": "converge", "rolespec_validate": False}}
    host = "m1" if role in ("horaemeta", "shard_keeper") else "d1"
    play(TWO_HOSTS, [{"hosts": host, "tasks": [task]}]).refused("role horaedb.cluster.preflight")


@pytest.mark.parametrize("plays", [preflight_plays("all"), preflight_plays("horaemeta", "horaedb")], ids=["one play", "one play per group"])
def test_preflight_passes_on_fresh_hosts(play: Play, plays: Sequence[dict[str, Any]]) -> None:
    run = play(TWO_HOSTS, list(plays))
    assert run.code == 0, run.text


@needs_root
@pytest.mark.parametrize("plays", [preflight_plays("all"), preflight_plays("horaemeta")], ids=["one play", "members only"])
def test_preflight_refuses_empty_members_if_a_data_node_has_data(play: Play, plays: Sequence[dict[str, Any]]) -> None:
    run = play(TWO_HOSTS, list(plays), horaedb_data_dir=NONEMPTY_DIR)
    run.refused(("[data.members-empty] m1: ", "d1"))


@needs_root
def test_preflight_refuses_a_first_deployment_limited_to_some_hosts(play: Play) -> None:
    run = play(TWO_HOSTS, preflight_plays("all"), "--limit", "m1")
    run.refused(("[bootstrap.partial] d1: ", "--limit"))


@needs_root
@pytest.mark.parametrize("role", ["access", "horaemeta", "horaedb", "shard_keeper", "meta_proxy"])
def test_a_role_runs_preflight_after_a_check_of_the_inventory_alone(play: Play, role: str) -> None:
    """status.yml and backup.yml leave such a result, and an operator's playbook may import them before the roles."""
    check_task = {"horaedb.cluster.topology_check": {"live": False}, "register": "preflight_result"}
    host, rule = ("m1", "[data.members-empty]") if role in ("horaemeta", "shard_keeper") else ("d1", "[paths.owner]")
    plays = [{"hosts": "all", "tasks": [check_task]}, {"hosts": host, "roles": ["horaedb.cluster." + role]}]
    play(TWO_HOSTS, plays, "--check", horaedb_data_dir=NONEMPTY_DIR).refused(rule)
