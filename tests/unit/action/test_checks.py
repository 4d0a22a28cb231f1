"""The checks of the inventory and the running cluster by topology_check, run through ansible-playbook."""

from __future__ import annotations

import pathlib
import re
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberStatus, NodeStatus, Observation

from tests.unit.action.playbook_runner import GROUPS, ROOT, TWO_HOSTS, Play, ansible, host_state, hosts, topology_check_task


def test_all_findings_are_reported_together_with_custom_group_names(play: Play) -> None:
    groups = {
        "metadata": hosts(11, "m1", "m2", "m3", horaemeta_default_cluster_node_count=5),
        "series": hosts(21, "d1", "d2", horaedb_data_dir="/tmp/rows"),
    }
    run = play(
        groups,
        [{"hosts": "metadata:series", "vars": {"horaemeta_group": "metadata", "horaedb_group": "series"}, "tasks": [topology_check_task()]}],
        horaedb_environment={"HORAEDB_SERVER_ADDR": "{{ ansible_host }}:8831"},
    )
    run.refused(
        "3 findings",
        "[count.static] m1, m2, m3: ",
        "[identity.address] d1, d2: ",
        "horaedb_environment['HORAEDB_SERVER_ADDR']",
        "[paths.temporary] d1, d2: ",
    )


def test_the_model_follows_variable_precedence_and_evaluates_expressions_per_host(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", "m2", "m3"), "horaedb": hosts(21, "d1", "d2", horaedb_grpc_port=9001)}
    groups["horaedb"]["hosts"]["d2"]["horaedb_http_port"] = 5441
    play_vars = {
        "base": 7000,
        "horaemeta_http_port": "{{ base + 80 }}",
        "horaedb_http_port": 7440,
        "horaedb_server_addr": "{{ inventory_hostname }}.example.com",
    }
    tasks = [topology_check_task(), play.save_task("checked")]
    run = play(groups, [{"hosts": "m1", "vars": play_vars, "tasks": tasks}], "-e", "horaemeta_default_cluster_shard_total=16")
    assert run.code == 0, run.text
    topology = run.results["m1"]["topology"]
    assert [member["http_port"] for member in topology["members"]] == [7080, 7080, 7080]
    assert [(n["server_addr"], n["http_port"], n["grpc_port"], n["ports"]["horaedb_mysql_port"]) for n in topology["nodes"]] == [
        ("d1.example.com", 7440, 9001, 3307),
        ("d2.example.com", 7440, 9001, 3307),
    ]
    assert (topology["shard_total"], run.results["m1"]["findings"]) == (16, [])
    assert (run.results["m1"]["lives"], run.results["m1"]["leader"], run.results["m1"]["unseen"]) == (False, None, [])


def test_a_misspelt_key_is_refused_with_its_variable(play: Play) -> None:
    """The value is an expression, like a secret from a vault, and must not be shown."""
    store = {"type": "S3", "region": "r", "endpoint": "e", "bucket": "b", "prefix": "p", "key_id": "i", "key_secrte": "{{ 'can' ~ 'ary' }}"}
    run = play(GROUPS, [{"hosts": "m1", "tasks": [topology_check_task()]}], horaedb_object_store=store, horaemeta_settings={"default-http-port": 8080})
    run.refused(
        "3 findings",
        "[settings.unknown] m1, m2, m3: default-http-port ",
        "[settings.unknown] d1, d2, d3: analytic.storage.object_store.key_secrte ",
        "Correct horaedb_object_store.key_secrte.",
        "[settings.missing] d1, d2, d3: analytic.storage.object_store.key_secret ",
    )
    assert "canary" not in run.text


def test_each_failing_expression_is_reported_as_a_finding(play: Play) -> None:
    """The first failing expression must not hide the other findings."""
    broken = {"horaedb_object_store": {"type": "S3", "key_id": "{{ vault_key }}"}, "horaemeta_http_port": "{{ 8080 + }}", "horaedb_group": "{{ nobody }}"}
    tasks = [{**topology_check_task(), "ignore_errors": True}, play.save_task("checked")]
    run = play(GROUPS, [{"hosts": "m1", "tasks": tasks}], horaedb_http_port="abc", **broken)
    hosts_by_variable = {
        variable: finding["hosts"]
        for finding in run.results["m1"]["findings"]
        for variable in (*broken, "horaedb_http_port")
        if variable in finding["change"]
    }
    assert hosts_by_variable == {
        "horaedb_object_store": ["d1", "d2", "d3"],
        "horaemeta_http_port": ["m1", "m2", "m3"],
        "horaedb_group": ["m1", "d1", "d2", "d3"],
        "horaedb_http_port": ["d1", "d2", "d3"],
    }


def test_missing_and_invalid_hook_files_are_findings(play: Play, tmp_path: pathlib.Path) -> None:
    """Otherwise a missing hook is noticed only after the first host was restarted."""
    files = {"before_host": "- debug:\n", "after_host": "a: b\n", "failure": "- a: b\n c\n"}
    (tmp_path / "hooks").mkdir()
    for name, text in files.items():
        (tmp_path / "hooks" / name).write_text(text)
    paths = {name: str(tmp_path / "hooks" / name) for name in files}
    tasks = [
        {**topology_check_task(name, variables=True), "vars": {"horaedb_cluster_hooks": hooks}, "ignore_errors": True}
        for name, hooks in {"present": paths, "missing": {"after_host": "/nonexistent.yml"}}.items()
    ]
    tasks.append(play.save_task("[present.findings, missing.findings]"))
    run = play(GROUPS, [{"hosts": "m1", "tasks": tasks}], horaemeta_binary="/x", horaedb_binary="/x")
    invalid_hooks = [[finding["what"].split()[0] for finding in findings if finding["rule"] == "value.hook"] for findings in run.results["m1"]]
    assert invalid_hooks == [["horaedb_cluster_hooks.after_host", "horaedb_cluster_hooks.failure"], ["horaedb_cluster_hooks.after_host"]]


@pytest.mark.parametrize(
    ("options", "variables", "rules"),
    [
        ({}, {"horaedb_cluster_status_fail": "errors", "horaedb_cluster_pause": "30s"}, ["value.type"]),
        ({"variables": True}, {"horaedb_forget_tables": "d1, d2"}, ["value.host"]),
        ({"variables": True}, {"horaedb_forget_tables": "d1,d2"}, []),
    ],
)
def test_invalid_playbook_inputs_are_findings(play: Play, options: dict[str, Any], variables: dict[str, Any], rules: list[str]) -> None:
    """Otherwise status.yml fails with an expression error, or repair.yml ignores the second of two host names."""
    tasks = [{**topology_check_task(**options), "ignore_errors": True}, play.save_task("checked")]
    run = play(GROUPS, [{"hosts": "m1", "tasks": tasks}], horaemeta_binary="/x", horaedb_binary="/x", **variables)
    assert [finding["rule"] for finding in run.results["m1"]["findings"]] == rules


def test_hosts_missing_from_the_inventory_are_refused(play: Play) -> None:
    run = play(GROUPS, [{"hosts": "m1", "tasks": [topology_check_task(nodes=["d1", "db9"])]}])
    run.refused(("db9", "inventory", "nodes"))


@pytest.mark.parametrize("inventory", ["standalone", "cluster", "dynamic"])
def test_the_example_inventories_have_no_findings(inventory: str, tmp_path: pathlib.Path) -> None:
    """Runs the check as described in docs/rules.md, without contacting any host."""
    task = ["localhost", "-i", str(ROOT / "inventories" / inventory), "-m", "horaedb.cluster.topology_check", "-a", "live=false"]
    run = ansible(tmp_path, "adhoc", *task, "-e", "vault_horaedb_s3_key_id=x vault_horaedb_s3_key_secret=x")
    assert run.returncode == 0, run.stdout + run.stderr
    assert '"findings": [],' in run.stdout


def test_a_misspelt_variable_is_refused_with_a_suggestion(play: Play) -> None:
    """With a misspelt schedule variable, schedule_backups.yml would remove the timer and report success."""
    task = topology_check_task(live=False, variables=True)
    groups = {"horaemeta": {"hosts": {"m1": None}}, "horaedb": {"hosts": {"d1": None}}}
    variables = {"ansible_host": "192.0.2.1", "horaemeta_snapshot_calender": "daily"}
    play(groups, [{"hosts": "all", "tasks": [task]}], **variables).refused("Did you mean horaemeta_snapshot_calendar?")


def test_warnings_are_shown_and_do_not_fail_the_run(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", "m2"), "horaedb": hosts(21, "d1")}
    run = play(groups, [{"hosts": "m1", "tasks": [topology_check_task(), play.save_task("checked")]}])
    assert run.code == 0, run.text
    assert "[members.even] m1, m2: " in run.text
    assert [(finding["rule"], finding["severity"]) for finding in run.results["m1"]["findings"]] == [("members.even", "warning")]


def test_the_live_check_passes_in_check_mode_when_no_daemon_answers(play: Play) -> None:
    """Hosts on which nothing runs yet aren't an error."""
    run = play(GROUPS, [{"hosts": "m1", "tasks": [topology_check_task(live=True), play.save_task("checked") | {"check_mode": False}]}], "--check")
    assert run.code == 0, run.text
    assert (run.results["m1"]["lives"], run.results["m1"]["unseen"]) == (False, [])


def test_invalid_role_variables_of_all_play_hosts_are_refused_together(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", "m2", horaemeta_binary="/usr/bin/python3", horaemeta_keep_generations="many", horaemeta_http_port="abc"),
        "horaedb": hosts(21, "d1", "d2", horaedb_private_users="perhaps"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = "/bin/sh"
    run = play(groups, [{"hosts": "m1:d1", "tasks": [topology_check_task(deploy=True), play.save_task("checked")]}])
    run.refused("[value.missing] d1: horaedb_binary ")
    assert re.findall(r"^  \[(\S+)\] (.+?): .*Correct (\w+)\.$", run.text, re.MULTILINE) == [
        ("value.type", "m1, m2", "horaemeta_http_port"),
        ("value.type", "m1", "horaemeta_keep_generations"),
        ("value.type", "d1", "horaedb_private_users"),
        ("artifact.binary", "d2", "horaedb_binary"),
    ]


@pytest.mark.parametrize(
    ("options", "store_type", "findings"),
    [
        pytest.param({}, None, ["[live.user] d1: ", "[live.data-place] d1: "], id="an ordinary run refuses the change"),
        pytest.param({"repair": True}, None, [], id="the change doesn't block a repair"),
        pytest.param({"moved": ["m1", "d1"]}, "Local", [], id="a move may change the directory"),
        pytest.param({"moved": ["m1", "d1"]}, "S3", ["[live.data-place] d1: "], id="a move may not change the storage type"),
    ],
)
def test_a_pending_change_of_user_and_directory(play: Play, options: dict[str, Any], store_type: str | None, findings: list[str]) -> None:
    running = {"user": "tsdb", "analytic.wal.type": "Local", "analytic.wal.data_dir": "/srv/a"}
    if store_type:
        running.update({"analytic.storage.object_store.type": store_type, "analytic.storage.object_store.data_dir": "/srv/a"})
    has_data = {"member_holds": True, "node_holds": True}
    states = {"m1": host_state("m1", **has_data), "d1": host_state("d1", runs={"horaedb": running}, **has_data)}
    acquired = {"observation": Observation((MemberStatus("m1"),), (NodeStatus("d1"),)).to_dict(), "operation": None}
    run = play(TWO_HOSTS, [{"hosts": "all", "tasks": [topology_check_task(live=True, acquired_lock=acquired, states=states, **options)]}])
    if findings:
        run.refused(*findings)
    else:
        assert run.code == 0, run.text
