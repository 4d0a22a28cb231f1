"""The action plugins topology_check and host_check and the preflight role, run through ansible-playbook.

The hosts have addresses in 0.0.0.0/8. The kernel sends no packets to that network, so no request gets an answer.
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberStatus, NodeStatus, Observation

ROOT = pathlib.Path(__file__).resolve().parents[3]
# Directories that never exist, and a directory that has files on every machine with Debian packages.
NOWHERE = {"horaemeta_data_dir": "/nonexistent/meta", "horaedb_data_dir": "/nonexistent/db"}
HOLDS = "/var/lib/dpkg"


@dataclass(frozen=True)
class Run:
    code: int
    text: str
    results: dict[str, Any]

    def has_line(self, *words: str) -> bool:
        return any(all(word in line for word in words) for line in self.text.replace("\\n", "\n").splitlines())

    def refused(self, *findings: str | tuple[str, ...]) -> None:
        """Check that the run failed with these texts. The words of a tuple must be in one line."""
        assert self.code != 0, self.text
        for finding in findings:
            assert finding in self.text if isinstance(finding, str) else self.has_line(*finding), self.text
        assert "Traceback" not in self.text, self.text


class Play:
    """A playbook and its inventory in a folder. Registered results come back through a file for each host."""

    def __init__(self, folder: pathlib.Path) -> None:
        self._folder = folder

    def __call__(self, groups: dict[str, Any], plays: list[dict[str, Any]], *arguments: str, **variables: Any) -> Run:
        usual = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, **NOWHERE}
        inventory = {"all": {"vars": {**usual, **variables}, "children": groups}}
        (self._folder / "inventory.yml").write_text(yaml.safe_dump(inventory))
        (self._folder / "play.yml").write_text(yaml.safe_dump([{"gather_facts": False, **play} for play in plays]))
        run = ansible(self._folder, "playbook", "-i", "inventory.yml", "play.yml", *arguments)
        saved = {path.stem: json.loads(path.read_text()) for path in self._folder.glob("*.json")}
        return Run(run.returncode, run.stdout + run.stderr, saved)

    def saving(self, name: str) -> dict[str, Any]:
        """Return a task that saves the registered variable `name` to a file named after the host."""
        return {
            "ansible.builtin.copy": {
                "content": "{{ %s | to_json }}" % name,
                "dest": str(self._folder) + "/{{ inventory_hostname }}.json",
                "mode": "0644",
            }
        }


@pytest.fixture
def play(tmp_path: pathlib.Path) -> Play:
    return Play(tmp_path)


def ansible(folder: pathlib.Path, tool: str, *arguments: str, **more: str) -> subprocess.CompletedProcess[str]:
    (folder / "ansible.cfg").write_text("[defaults]\n")
    return subprocess.run(
        [sys.executable, "-m", "ansible", tool, *arguments],
        cwd=folder,
        env={
            **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"),
            "ANSIBLE_LOCALHOST_WARNING": "false",
            "ANSIBLE_LOCAL_TEMP": str(folder / "local"),
            "ANSIBLE_REMOTE_TEMP": str(folder / "remote"),
            "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
            **more,
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def hosts(first: int, *names: str, **variables: Any) -> dict[str, Any]:
    return {"hosts": {name: {"ansible_host": "0.0.0.%d" % (first + index)} for index, name in enumerate(names)}, "vars": variables}


def check(name: str = "checked", **options: Any) -> dict[str, Any]:
    return {"horaedb.cluster.topology_check": {"live": False, **options}, "register": name, "run_once": True}


GROUPS = {"horaemeta": hosts(11, "m1", "m2", "m3"), "horaedb": hosts(21, "d1", "d2", "d3")}
# One host per group: a second name for this machine would be a finding.
PAIR = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", horaedb_binary="/usr/bin/python3")}


def test_all_findings_are_reported_together_with_custom_group_names(play: Play) -> None:
    groups = {
        "metadata": hosts(11, "m1", "m2", "m3", horaemeta_default_cluster_node_count=5),
        "series": hosts(21, "d1", "d2", horaedb_data_dir="/tmp/rows"),
    }
    run = play(
        groups,
        [{"hosts": "metadata:series", "vars": {"horaemeta_group": "metadata", "horaedb_group": "series"}, "tasks": [check()]}],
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
    tasks = [check(), play.saving("checked")]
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


def test_variables_passed_to_the_preflight_role_are_checked(play: Play) -> None:
    """The other roles include preflight, so it must check the values that their caller sets."""
    role = {"role": "horaedb.cluster.preflight", "vars": {"horaemeta_default_cluster_node_count": 4}}
    run = play(PAIR, [{"hosts": "all", "roles": [role]}])
    run.refused(("[count.static] m1: ", " 4"))


def test_a_misspelt_key_is_refused_with_its_variable(play: Play) -> None:
    """The value is an expression, like a secret from a vault, and must not be shown."""
    store = {"type": "S3", "region": "r", "endpoint": "e", "bucket": "b", "prefix": "p", "key_id": "i", "key_secrte": "{{ 'can' ~ 'ary' }}"}
    run = play(GROUPS, [{"hosts": "m1", "tasks": [check()]}], horaedb_object_store=store, horaemeta_settings={"default-http-port": 8080})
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
    tasks = [{**check(), "ignore_errors": True}, play.saving("checked")]
    run = play(GROUPS, [{"hosts": "m1", "tasks": tasks}], horaedb_http_port="abc", **broken)
    named = {
        variable: finding["hosts"]
        for finding in run.results["m1"]["findings"]
        for variable in (*broken, "horaedb_http_port")
        if variable in finding["change"]
    }
    assert named == {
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
        {**check(name, variables=True), "vars": {"horaedb_cluster_hooks": hooks}, "ignore_errors": True}
        for name, hooks in {"present": paths, "missing": {"after_host": "/nonexistent.yml"}}.items()
    ]
    tasks.append(play.saving("[present.findings, missing.findings]"))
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
    tasks = [{**check(**options), "ignore_errors": True}, play.saving("checked")]
    run = play(GROUPS, [{"hosts": "m1", "tasks": tasks}], horaemeta_binary="/x", horaedb_binary="/x", **variables)
    assert [finding["rule"] for finding in run.results["m1"]["findings"]] == rules


def test_hosts_missing_from_the_inventory_are_refused(play: Play) -> None:
    run = play(GROUPS, [{"hosts": "m1", "tasks": [check(nodes=["d1", "db9"])]}])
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
    task = check(live=False, variables=True)
    hosts = {"horaemeta": {"hosts": {"m1": None}}, "horaedb": {"hosts": {"d1": None}}}
    variables = {"ansible_host": "192.0.2.1", "horaemeta_snapshot_calender": "daily"}
    play(hosts, [{"hosts": "all", "tasks": [task]}], **variables).refused("Did you mean horaemeta_snapshot_calendar?")


def test_warnings_are_shown_and_do_not_fail_the_run(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", "m2"), "horaedb": hosts(21, "d1")}
    run = play(groups, [{"hosts": "m1", "tasks": [check(), play.saving("checked")]}])
    assert run.code == 0, run.text
    assert "[members.even] m1, m2: " in run.text
    assert [(finding["rule"], finding["severity"]) for finding in run.results["m1"]["findings"]] == [("members.even", "warning")]


def test_the_live_check_passes_in_check_mode_when_no_daemon_answers(play: Play) -> None:
    """Hosts on which nothing runs yet aren't an error."""
    run = play(GROUPS, [{"hosts": "m1", "tasks": [check(live=True), play.saving("checked") | {"check_mode": False}]}], "--check")
    assert run.code == 0, run.text
    assert (run.results["m1"]["lives"], run.results["m1"]["unseen"]) == (False, [])


def test_host_check_reports_existing_data_uid_and_python_version(play: Play) -> None:
    task = {"horaedb.cluster.host_check": {}, "register": "looked", "ignore_errors": True}
    groups = {"horaemeta": hosts(11, "m1"), "horaedb": hosts(21, "d1", horaedb_data_dir=HOLDS), "others": hosts(31, "o1")}
    run = play(groups, [{"hosts": "all", "tasks": [task, play.saving("looked")]}])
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
    run = play(PAIR, [{"hosts": "m1", "tasks": [task]}], ansible_become=True, ansible_become_exe=str(exe), ansible_become_user="nobody")
    run.refused("1 finding", *words)


def test_login_output_does_not_corrupt_the_host_state(play: Play, tmp_path: pathlib.Path) -> None:
    """Output from .bashrc or a terminal title sequence must not hide the host's result."""
    exe = tmp_path / "sudo"
    exe.write_text("#!/bin/sh\nwhile [ \"$1\" != /bin/sh ]; do shift; done\necho machine=motd\nprintf '\\033]0;m1\\007'\nexec \"$@\"\n")
    exe.chmod(0o755)
    task = {"horaedb.cluster.host_check": {}, "register": "looked", "ignore_errors": True}
    become = {"ansible_become": True, "ansible_become_exe": str(exe), "ansible_become_user": "nobody"}
    run = play(PAIR, [{"hosts": "m1", "tasks": [task, {**play.saving("looked"), "become": False}]}], **become)
    assert run.results["m1"]["state"]["uid"] == os.getuid(), run.text


def guard(*groups: str) -> list[dict[str, Any]]:
    """Return one play per group, as in a playbook that includes the roles one after the other."""
    return [{"hosts": group, "roles": ["horaedb.cluster.preflight"]} for group in groups]


def test_invalid_role_variables_of_all_play_hosts_are_refused_together(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", "m2", horaemeta_binary="/usr/bin/python3", horaemeta_keep_generations="many", horaemeta_http_port="abc"),
        "horaedb": hosts(21, "d1", "d2", horaedb_private_users="perhaps"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = "/bin/sh"
    run = play(groups, [{"hosts": "m1:d1", "tasks": [check(deploy=True), play.saving("checked")]}])
    run.refused("[value.missing] d1: horaedb_binary ")
    assert re.findall(r"^  \[(\S+)\] (.+?): .*Correct (\w+)\.$", run.text, re.MULTILINE) == [
        ("value.type", "m1, m2", "horaemeta_http_port"),
        ("value.type", "m1", "horaemeta_keep_generations"),
        ("value.type", "d1", "horaedb_private_users"),
    ]


needs_root = pytest.mark.skipif(os.getuid() != 0, reason="preflight refuses a host where commands don't run as root")


@needs_root
def test_a_play_without_an_operation_reports_its_original_failure(play: Play) -> None:
    """A copied rolling restart that uses no lock or journal must not fail with an error about a missing operation."""
    block = {
        "block": [{"ansible.builtin.fail": {"msg": "the disk is full"}}],
        "rescue": [{"ansible.builtin.include_role": {"name": "horaedb.cluster.operation", "tasks_from": "fail"}}],
    }
    check = {"horaedb.cluster.topology_check": {"live": False}, "register": "preflight_result"}
    run = play(PAIR, [{"hosts": "all", "tasks": [check, block]}])
    run.refused("d1: the disk is full")
    assert "option operation" not in run.text, run.text


@pytest.mark.parametrize("role", ["horaemeta", "horaedb", "shard_keeper", "meta_proxy"])
def test_a_role_refuses_to_run_without_preflight(play: Play, role: str) -> None:
    """--start-at-task can skip the checks. The role must then fail before it changes a host, and not with an undefined variable."""
    task = {"ansible.builtin.import_role": {"name": "horaedb.cluster." + role, "tasks_from": "converge", "rolespec_validate": False}}
    host = "m1" if role in ("horaemeta", "shard_keeper") else "d1"
    play(PAIR, [{"hosts": host, "tasks": [task]}]).refused("role horaedb.cluster.preflight")


@pytest.mark.parametrize("plays", [guard("all"), guard("horaemeta", "horaedb")], ids=["one play", "a play for each side"])
def test_preflight_passes_on_fresh_hosts(play: Play, plays: Sequence[dict[str, Any]]) -> None:
    run = play(PAIR, list(plays))
    assert run.code == 0, run.text


@needs_root
@pytest.mark.parametrize("plays", [guard("all"), guard("horaemeta")], ids=["one play", "the members' play"])
def test_preflight_refuses_empty_members_if_a_data_node_has_data(play: Play, plays: Sequence[dict[str, Any]]) -> None:
    run = play(PAIR, list(plays), horaedb_data_dir=HOLDS)
    run.refused(("[data.members-empty] m1: ", "d1"))


@needs_root
def test_preflight_refuses_a_first_deployment_limited_to_some_hosts(play: Play) -> None:
    run = play(PAIR, guard("all"), "--limit", "m1")
    run.refused(("[bootstrap.partial] d1: ", "--limit"))


def test_invalid_binary_sources_of_all_hosts_are_reported_together(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", "m2", horaemeta_binary="/usr/bin/python3", horaemeta_checksum="sha256:" + "0" * 64),
        "horaedb": hosts(21, "d1", "d2", horaedb_binary="artifacts/not-there"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = "http://192.0.2.1/horaedb-server"
    groups["horaedb"]["hosts"]["d3"] = dict(groups["horaedb"]["hosts"]["d1"], ansible_host="0.0.0.23")
    groups["horaedb"]["hosts"]["d3"].update(horaedb_binary="http://127.0.0.1:1/horaedb-server", horaedb_checksum="sha256:" + "0" * 64)
    groups["horaedb"]["hosts"]["d4"] = dict(groups["horaedb"]["hosts"]["d1"], ansible_host="0.0.0.24", horaedb_binary={"path": "/usr/bin/python3"})
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True)]}])
    run.refused(("[artifact.binary] m1, m2: ", "0" * 64, "/usr/bin/python3"))
    run.refused(("[artifact.binary] d1: ", "artifacts/not-there"))
    run.refused(("[artifact.binary] d2: ", "URL", "sha256", "horaedb_checksum"))
    run.refused(("[artifact.binary] d3: ", "http://127.0.0.1:1/horaedb-server", "Connection refused"))
    run.refused(("[artifact.binary] d4: ", "binary.src", "list"))


def test_a_file_that_is_not_the_daemon_program_is_refused(play: Play, tmp_path: pathlib.Path) -> None:
    contents = {"page": b"<!DOCTYPE html><title>Sign in</title>", "empty": b"", "meta": b"\x7fELF DEFAULT_CLUSTER_NODE_COUNT"}
    for name, content in contents.items():
        (tmp_path / name).write_bytes(content)
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary=str(tmp_path / "page")), "horaedb": hosts(21, "d1", "d2", horaedb_binary=str(tmp_path / "empty"))}
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = ["/nonexistent/db", str(tmp_path / "meta")]
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True)]}])
    run.refused(("[artifact.binary] m1: ", str(tmp_path / "page"), "HTML", "horaemeta_binary"))
    run.refused(("[artifact.binary] d1: ", "empty file", "horaedb_binary"))
    run.refused(("[artifact.binary] d2: ", "/nonexistent/db", str(tmp_path / "meta"), "horaemeta"))


def test_a_program_for_another_architecture_is_refused(play: Play, tmp_path: pathlib.Path) -> None:
    (tmp_path / "arm").write_bytes(b"\x7fELF" + bytes(14) + b"\xb7\0" + bytes(1 << 20))
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", "d2", "d3", horaedb_binary=str(tmp_path / "arm"))}
    base_state = {"uid": 0, "machine": "", "boot": "", "systemd": 252, "python": [3, 11], "member_holds": False, "node_holds": False, "runs": {}}
    states = {host: {**base_state, "host": host, "architecture": machine} for host, machine in (("d1", "x86_64"), ("d2", "aarch64"))}
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True, states=states)]}])
    run.refused(("[artifact.binary] d1: ", "aarch64", "x86_64", "horaedb_binary"))


def test_a_program_that_needs_a_newer_glibc_is_refused(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", "d2", "d3", horaedb_binary="/usr/bin/python3")}
    base_state = {"uid": 0, "machine": "", "boot": "", "systemd": 252, "python": [3, 11], "member_holds": False, "node_holds": False, "runs": {}}
    versions = {"d1": [2, 2], "d2": [9, 0], "d3": []}
    states = {host: {**base_state, "host": host, "architecture": os.uname().machine, "glibc": version} for host, version in versions.items()}
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True, states=states)]}])
    run.refused(("[artifact.binary] d1: /usr/bin/python3", "glibc", "2.2", "horaedb_binary"))
    assert "d2: /usr/bin/python3" not in run.text and "d3: /usr/bin/python3" not in run.text


@pytest.mark.parametrize("repair", [False, True])
def test_a_pending_user_or_directory_change_does_not_block_a_repair(play: Play, repair: bool) -> None:
    """Forgotten shards must be repairable even if the inventory already has another user or directory."""
    base_state = {"uid": 0, "architecture": "", "machine": "", "boot": "", "systemd": 252, "python": [3, 11], "member_holds": True, "node_holds": True}
    runs = {"horaedb": {"user": "tsdb", "analytic.wal.type": "Local", "analytic.wal.data_dir": "/srv/horaedb"}}
    states = {"m1": {**base_state, "host": "m1", "runs": {}}, "d1": {**base_state, "host": "d1", "runs": runs}}
    acquired = {"observation": Observation((MemberStatus("m1"),), (NodeStatus("d1"),)).to_dict(), "operation": None}
    run = play(PAIR, [{"hosts": "all", "tasks": [check(live=True, acquired_lock=acquired, states=states, repair=repair)]}])
    if repair:
        assert run.code == 0, run.text
    else:
        run.refused("[live.user] d1: ", "[live.data-place] d1: ")


@pytest.mark.parametrize(("kind", "moves"), [("Local", True), ("S3", False)])
def test_a_move_may_change_the_directory_but_not_the_storage_type(play: Play, kind: str, moves: bool) -> None:
    base_state = {"uid": 0, "architecture": "", "machine": "", "boot": "", "systemd": 252, "python": [3, 11], "member_holds": True, "node_holds": True}
    runs = {"user": "tsdb", "analytic.wal.type": "Local", "analytic.wal.data_dir": "/srv/a"}
    runs.update({"analytic.storage.object_store.type": kind, "analytic.storage.object_store.data_dir": "/srv/a"})
    states = {"m1": {**base_state, "host": "m1", "runs": {}}, "d1": {**base_state, "host": "d1", "runs": {"horaedb": runs}}}
    acquired = {"observation": Observation((MemberStatus("m1"),), (NodeStatus("d1"),)).to_dict(), "operation": None}
    run = play(PAIR, [{"hosts": "all", "tasks": [check(live=True, acquired_lock=acquired, states=states, moved=["m1", "d1"])]}])
    assert (run.code == 0) == moves, run.text
    if not moves:
        run.refused("[live.data-place] d1: ")


def test_an_invalid_image_or_container_engine_is_refused(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", horaemeta_install_method="podman", horaemeta_binary="/usr/bin/python3"),
        "horaedb": hosts(21, "d1", "d2", horaedb_install_method="docker", horaedb_binary="docker://apache/horaedb-server:v2.1.0"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_install_method"] = "lxc"
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True)]}])
    run.refused(("[artifact.binary] m1: ", "podman", "/usr/bin/python3"))
    run.refused("[artifact.binary] d1: docker://apache/horaedb-server:v2.1.0 has no digest.")
    run.refused(("[artifact.binary] d2: ", "'lxc'", "docker, podman"))



def test_a_failing_mirror_is_reported_and_does_not_fail_the_run(play: Play, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", horaedb_binary=["/nonexistent/db", "/usr/bin/python3"])}
    run = play(groups, [{"hosts": "all", "tasks": [check(deploy=True, live=False)]}], horaemeta_default_cluster_node_count=1)
    assert run.code == 0, run.text
    assert run.has_line("[artifact.source] d1: ", "/nonexistent/db")
