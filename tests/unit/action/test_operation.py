"""The operation lock on the controller: ownership, takeover, and its use by preflight on a running cluster."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import pytest
import yaml
from ansible import context
from ansible_collections.horaedb.cluster.plugins.action import operation
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.controller_run import this_run

from tests.unit.action.playbook_runner import ROOT, Play, needs_root
from tests.unit.helpers.cluster_world import World, ok
from tests.unit.helpers.etcd_server import etcd

# 127.0.0.1, in a notation that the rules for loopback addresses don't recognize.
LOCAL_ADDRESS = "0x7f000001"


@pytest.fixture
def current_run(monkeypatch: pytest.MonkeyPatch) -> Operation:
    monkeypatch.setattr(context, "CLIARGS", {"args": ["restart.yml"]})
    return this_run()


@pytest.mark.parametrize(
    ("holders", "takeovers"),
    [
        pytest.param([{}], 0, id="running holder"),
        pytest.param([{"started": "1"}], 1, id="dead holder"),
        pytest.param([{"id": "before", "started": "1"}, {"id": "after", "started": "1"}], 2, id="killed before and after the cluster came up"),
    ],
)
def test_the_lock_is_taken_over_only_from_dead_holders(current_run: Operation, holders: list[dict[str, str]], takeovers: int) -> None:
    requests = []

    def fake_module(module_args: dict[str, Any]) -> dict[str, Any]:
        requests.append(module_args)
        for holder in (replace(current_run, **changes) for changes in holders):
            if holder.id not in module_args["take_over"]:
                return {"failed": True, "holder": holder.to_dict()}
        return {"operation": module_args["operation"]}

    result = operation.acquire_lock(fake_module, {"topology": {}}, [])
    assert (len(requests), len(result.get("warnings", ()))) == (takeovers + 1, takeovers)
    assert bool(result.get("failed")) is (takeovers == 0)


@pytest.mark.parametrize(
    ("holder", "continues"),
    [
        ({"started": "1", "since": "2020-01-01T00:00:00Z"}, True),
        ({"started": "1", "since": "2999-01-01T00:00:00Z"}, False),
        ({"since": "2020-01-01T00:00:00Z"}, False),
    ],
    ids=["earlier dead holder", "later dead holder", "running holder"],
)
def test_a_run_begun_without_a_cluster_takes_over_only_earlier_dead_locks(current_run: Operation, holder: dict[str, str], continues: bool) -> None:
    """A repeated command must not fail on its predecessor's lock, and must not undo the work of a later run."""
    holders = [replace(current_run, id="other", **holder)]

    def fake_module(module_args: dict[str, Any]) -> dict[str, Any]:
        assert module_args["operation"] == current_run.to_dict()
        if holders and holders[0].id not in module_args.get("take_over", ()):
            return {"failed": True, "kind": "lock.lost", "holder": holders[0].to_dict()}
        holders.clear()
        return {"state": module_args["state"]}

    result = operation.continue_operation(fake_module, fake_module, {"state": "step", "topology": {}, "operation": current_run.to_dict()})
    assert (result.get("state"), bool(holders)) == (("step", False) if continues else (None, True))


def running_inventory(world: World) -> dict[str, Any]:
    """Return an inventory for this machine, and adjust the fake cluster to match it."""
    member, node = world.members["meta1"], world.nodes["db1"]
    host_vars = {"ansible_host": LOCAL_ADDRESS, "horaemeta_binary": "/usr/bin/python3", "horaedb_binary": "/usr/bin/python3"}
    member.listed = lambda: {"ID": str(member.id), "name": "m1", "peerURLs": ["http://%s:2380" % LOCAL_ADDRESS]}  # type: ignore[method-assign]
    world.broken["/debug/leader"] = ok("http://%s:%d" % (LOCAL_ADDRESS, member.etcd.port))
    node.server_addr = LOCAL_ADDRESS
    world.view = [(shard, node.name) for shard in range(8)]
    return {
        "horaemeta": {"hosts": {"m1": {**host_vars, "horaemeta_http_port": member.api.port, "horaemeta_client_port": member.etcd.port}}},
        "horaedb": {"hosts": {"d1": {**host_vars, "horaedb_http_port": node.http.port, "horaedb_grpc_port": node.grpc_port}}},
    }


def include_role_task(role: str, tasks_from: str, **variables: Any) -> dict[str, Any]:
    return {"ansible.builtin.include_role": {"name": "horaedb.cluster." + role, "tasks_from": tasks_from}, "vars": variables}


def load_step(name: str) -> list[dict[str, Any]]:
    return yaml.safe_load((ROOT / "playbooks" / "steps" / (name + ".yml")).read_text(encoding="utf-8"))


PREFLIGHT = include_role_task("preflight", "validate", preflight_take_lock=True)


@pytest.fixture
def world(make_world: Callable[..., World], tmp_path: pathlib.Path) -> Iterator[World]:
    world = make_world(members=1, nodes=1)
    with etcd(tmp_path) as port:
        world.real_etcd = "http://127.0.0.1:%d" % port
        yield world


@needs_root
def test_preflight_acquires_the_lock_and_releases_it_after_a_refusal(world: World, play: Play) -> None:
    """The second run also has to take over the lock that the first run left behind."""
    plays = [{"hosts": "all", "any_errors_fatal": True, "tasks": [PREFLIGHT]}]
    groups = running_inventory(world)
    first_run = play(groups, plays)
    assert first_run.code == 0 and "changed=1" not in first_run.text, first_run.text
    holder = operation_lock.EtcdLock(world.topology, 2).holder()
    assert holder is not None and holder.what == "play.yml"
    refused_run = play(groups, plays, horaemeta_default_cluster_shard_total=16)
    refused_run.refused("1 finding; no host has been touched:", "[live.shard-total]")
    assert "silent_nodes" not in refused_run.text
    assert "taken over" in " ".join(refused_run.text.split()), refused_run.text
    assert operation_lock.EtcdLock(world.topology, 2).holder() is None
    assert [(entry.operation, entry.result) for entry in journal.Journal(world.topology).entries()] == [(holder, journal.INTERRUPTED)]


@needs_root
def test_playbooks_made_with_release_0_4_0_acquire_and_end_an_operation(world: World, play: Play) -> None:
    """They use the guard role, the `operation` option of topology_check, the operation role's old task files and the text of cluster_info."""
    groups = running_inventory(world)
    check_task = {"horaedb.cluster.topology_check": {"operation": True}, "register": "checked"}
    info_task = {"horaedb.cluster.cluster_info": {"topology": "{{ checked.topology }}"}, "register": "read"}
    assert_task = {"ansible.builtin.assert": {"that": ["checked.operation.id == preflight_result.operation.id", "read.lines | length > 0"]}}
    tasks = [{**task, "run_once": True} for task in (check_task, info_task, assert_task)]
    guard_task = {"ansible.builtin.include_role": {"name": "horaedb.cluster.guard"}, "vars": {"__guard_operation": True}}
    end_tasks = [include_role_task("operation", "step", __operation_step="restart d1"), include_role_task("operation", "ended")]
    run = play(groups, [{"hosts": "all", "any_errors_fatal": True, "tasks": [guard_task, *tasks, *end_tasks]}])
    assert run.code == 0, run.text
    [entry] = journal.Journal(world.topology).entries()
    assert ({step.name for step in entry.steps}, entry.result) == ({"restart d1"}, journal.OK)
    assert operation_lock.EtcdLock(world.topology, 2).holder() is None


@needs_root
def test_the_lock_is_released_if_rereading_the_inventory_fails(world: World, tmp_path: pathlib.Path) -> None:
    """The lookup succeeds before the lock is acquired and fails afterwards."""
    acquired, groups = tmp_path / "acquired", running_inventory(world)
    world.before_answer = lambda _call: acquired.touch()
    groups["horaedb"]["hosts"]["d1"]["horaedb_mysql_port"] = "{{ lookup('ansible.builtin.pipe', 'test ! -e %s && echo 3307') | int }}" % acquired
    refused_run = Play(tmp_path)(groups, [{"hosts": "all", "any_errors_fatal": True, "tasks": [PREFLIGHT]}])
    assert acquired.exists() and refused_run.code != 0 and "horaedb_mysql_port" in refused_run.text, refused_run.text
    assert operation_lock.EtcdLock(world.topology, 2).holder() is None


@needs_root
@pytest.mark.parametrize("fails", [False, True])
def test_success_and_failure_both_release_the_lock_and_are_journaled(world: World, tmp_path: pathlib.Path, fails: bool) -> None:
    work = [include_role_task("operation", "renew_lock", operation_step="restart d1"), {"ansible.builtin.fail": {"msg": "the disk is full"}, "when": fails}]
    block = {"block": [*work, include_role_task("operation", "release_lock")], "rescue": [include_role_task("operation", "fail")]}
    run = Play(tmp_path)(running_inventory(world), [{"hosts": "all", "tasks": [PREFLIGHT, block]}])
    [entry] = journal.Journal(world.topology).entries()
    assert {step.name for step in entry.steps} == {"restart d1"}
    assert operation_lock.EtcdLock(world.topology, 2).holder() is None
    if fails:
        run.refused("play.yml stopped: d1: the disk is full", "The cluster's lock is free.")
        assert (entry.result, entry.message) == (journal.FAILED, "d1: the disk is full")
    else:
        assert (run.code, entry.result, entry.message) == (0, journal.OK, ""), run.text


def test_a_data_node_that_lacks_shards_is_restarted_first(make_world: Callable[..., World], tmp_path: pathlib.Path) -> None:
    """Only a restart of that node brings its shards back. In any other order, the rolling restart would wait for them and fail every time."""
    world = make_world(members=1)
    world.nodes["db3"].shards.clear()
    facts = {"preflight_result": {"topology_json": json.dumps(world.topology.to_dict())}}
    add_hosts = {"ansible.builtin.add_host": {"name": "{{ item }}", "groups": "horaedb_to_restart"}, "loop": list(world.nodes)}
    print_order = {"ansible.builtin.debug": {"msg": "in this order: {{ groups['horaedb_in_order'] | join(', ') }}"}}
    [order_play] = [play for play in load_step("roll") if play["name"] == "Order the data nodes"]
    tasks = [{"ansible.builtin.set_fact": facts}, add_hosts, *order_play["tasks"], print_order]
    run = Play(tmp_path)({"horaedb": {"hosts": {node: {} for node in world.nodes}}}, [{"hosts": "all", "tasks": tasks}])
    assert run.code == 0 and "in this order: db3, db1, db2" in run.text, run.text


def test_every_host_continues_after_a_failed_wait_for_the_shards(tmp_path: pathlib.Path) -> None:
    """Otherwise only the first host is restarted and tested."""
    facts, last = {"ansible.builtin.set_fact": {"preflight_result": {}}}, {"ansible.builtin.debug": {"msg": "{{ inventory_hostname }} continues"}}
    plays = [{"hosts": "all", "tasks": [facts]}, *load_step("settle_shards"), {"hosts": "all", "tasks": [last]}]
    run = Play(tmp_path)({"horaedb_with_moving_shards": {"hosts": {"d1": {}, "d2": {}, "d3": {}}}}, plays)
    assert run.code == 0 and all("%s continues" % host in run.text for host in ("d1", "d2", "d3")), run.text


def test_a_harmless_failure_is_not_reported_as_the_cause_of_a_later_one(tmp_path: pathlib.Path) -> None:
    """The wait for the shards fails on d1, because preflight hasn't run. The run continues, and then fails on d2."""
    facts = {"ansible.builtin.set_fact": {"preflight_result": {}}}
    failure = {"ansible.builtin.fail": {"msg": "the disk is full"}, "when": "inventory_hostname == 'd2'"}
    block = {"block": [failure], "rescue": [include_role_task("operation", "fail")]}
    plays = [{"hosts": "all", "tasks": [facts]}, *load_step("settle_shards"), {"hosts": "d1:d2", "tasks": [block]}]
    run = Play(tmp_path)({"horaedb_with_moving_shards": {"hosts": {"d1": {}}}, "horaedb": {"hosts": {"d2": {}}}}, plays)
    run.refused("nothing was checked in this run", "d2: the disk is full")


def test_data_can_be_removed_without_preflight(tmp_path: pathlib.Path) -> None:
    (tmp_path / "data").mkdir()
    task = include_role_task("operation", "remove_data", operation_data_paths=[str(tmp_path / "data")], operation_data_user="no-such-user")
    run = Play(tmp_path)({"horaedb": {"hosts": {"d1": {}}}}, [{"hosts": "all", "tasks": [task]}], horaedb_cluster_destroy_data=True)
    assert run.code == 0 and not (tmp_path / "data").exists(), run.text
