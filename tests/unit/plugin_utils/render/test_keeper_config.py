"""The keeper's installed files: program, configuration and systemd units."""

from __future__ import annotations

import ast
import dataclasses
import json
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import time
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleFilterError
from ansible_collections.horaedb.cluster.plugins.filter.cluster import FilterModule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import operation_lock
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import keeper_config

from tests.unit.helpers.keeper_world import ROLE, decisions, service
from tests.unit.helpers.model_inventory import MEMBERS, NODES, Case

FILTERS = FilterModule().filters()
SPEC = {"port": 12380, "silence": 2.5, "silence_locked": 6.0, "user": "k", "state_dir": "/var/lib/k", "log_dir": "/var/log/k"}


def topology(members: int = 3, **node_variables: Any) -> Topology:
    built = Case("", {}, start=(dict(list(MEMBERS.items())[:members]), NODES), nodes={"*": node_variables}).built()
    assert built.unreadable == []
    return built.topology


def keeper_files(model: Topology, **changes: Any) -> dict[str, Any]:
    return dict(FILTERS["keeper_config"](model.to_dict(), "meta1", {**SPEC, **changes}))


def units_of(result: dict[str, Any]) -> dict[str, str]:
    return {pathlib.PurePath(file["path"]).name: file["content"] for file in result["files"] if file["path"].startswith("/etc/systemd/")}


def lease(duration: str) -> dict[str, Any]:
    return {"horaedb_settings": {"cluster_deployment": {"meta_client": {"lease": duration}}}}


@pytest.mark.parametrize("members", [1, 3])
def test_the_keeper_can_read_the_generated_configuration(members: int) -> None:
    """The keeper and the filter must be changed together."""
    settings = service.Settings.read(json.dumps(keeper_files(topology(members))["config"]))
    assert settings.member.api.url == "http://192.0.2.11:8080" and len(settings.others) == members - 1
    assert settings.nodes["192.0.2.21:8831"].url == "http://192.0.2.21:5440"
    assert settings.lock_key == operation_lock.key("defaultCluster")
    assert settings.root_path == "/horaedb"
    assert (settings.silence, settings.silence_locked) == (2.5, 6.0)


@pytest.mark.parametrize(
    ("duration", "requested", "expected"),
    [
        ("3s", (2.5, 6.0), (2.5, 6.0)),
        ("3s", (2.5, 60.0), (2.5, 6.0)),
        ("6s", (2.5, 6.0), (2.5, 4.0)),
        ("9s", (2.5, 6.0), (2.0, 2.0)),
        ("10s", (2.5, 6.0), (1.5, 1.5)),
        ("3s", (0.1, 0.1), (1.5, 1.5)),
    ],
)
def test_silence_limits_stay_between_a_healthy_heartbeat_and_10_seconds(
    duration: str, requested: tuple[float, float], expected: tuple[float, float]
) -> None:
    """A longer lease or a variable must not make the keeper act on healthy nodes, or only after the shards are gone."""
    config = keeper_files(topology(**lease(duration)), silence=requested[0], silence_locked=requested[1])["config"]
    assert (config["silence"], config["silence_locked"]) == pytest.approx(expected)
    service.Settings.read(json.dumps(config))


def test_the_keeper_has_no_restart_unit_with_several_members() -> None:
    """With several members a move is enough, so the keeper must not be able to restart HoraeMeta."""
    result = keeper_files(topology())
    assert result["config"]["restart_file"] == ""
    assert set(units_of(result)) == {"horaedb-shard-keeper-kill.path", "horaedb-shard-keeper-kill.service"}


def test_the_only_member_is_restarted_by_systemd() -> None:
    """The request file must be removed before the restart."""
    result = keeper_files(topology(1))
    lines = units_of(result)["horaedb-shard-keeper-restart.service"].splitlines()
    request = result["config"]["restart_file"]
    assert lines.index("ExecStartPre=/bin/rm -f " + request) < lines.index("ExecStart=/bin/systemctl try-restart horaemeta.service")


@pytest.mark.parametrize("members", [1, 3])
@pytest.mark.parametrize("helper", ["restart", "kill"])
def test_systemd_watches_the_request_file_and_removes_it_first(members: int, helper: str) -> None:
    """systemd must watch the path that the keeper creates, and must not repeat a request endlessly."""
    result = keeper_files(topology(members))
    units, request = units_of(result), result["config"][helper + "_file"]
    name = "horaedb-shard-keeper-%s" % helper
    if not request:
        assert (members, helper) == (3, "restart") and name + ".path" not in units
        return
    assert "PathExists=%s\n" % request in units[name + ".path"] and "Unit=%s.service\n" % name in units[name + ".path"]
    assert "PartOf=horaedb-shard-keeper.service\n" in units[name + ".path"]
    lines = units[name + ".service"].splitlines()
    assert lines.index("ExecStartPre=/bin/rm -f " + request) < next(n for n, line in enumerate(lines) if line.startswith("ExecStart="))
    folder = yaml.safe_load((ROLE / "vars" / "main.yml").read_text())["__shard_keeper_unit"]["extra"]["RuntimeDirectory"]
    assert str(pathlib.PurePath(request).parent) == "/run/" + folder
    link_path = "/etc/systemd/system/horaedb-shard-keeper.service.wants/%s.path" % name
    assert {"path": link_path, "target": "/etc/systemd/system/%s.path" % name} in result["links"]


SYSTEMCTL = """#!/bin/sh
case "$*" in
  "show --property=MainPID --value horaemeta.service") cat "$HERE/pid" ;;
  "kill --signal=SIGKILL horaemeta.service") kill -9 "$(cat "$HERE/pid")" ;;
  *) echo "unexpected: $*" >&2; exit 1 ;;
esac
"""


@pytest.mark.parametrize(("age", "killed"), [(10.0, True), (0.0, False), (None, False)])
def test_only_a_process_that_is_old_enough_is_killed(tmp_path: pathlib.Path, age: float | None, killed: bool) -> None:
    """A process that started after the request must survive. The signal must be SIGKILL, and a stopped member must not fail the unit."""
    text = units_of(keeper_files(topology()))["horaedb-shard-keeper-kill.service"].replace("\\\n", "")
    # Unescape the command as systemd does, and lower the minimum process age to the time that the test waits.
    command = next(line for line in text.splitlines() if line.startswith("ExecStart=")).split("=", 1)[1].replace("$$", "$")
    assert "-ge 300 ]" in command
    command = command.replace("-ge 300 ]", "-ge %d ]" % (300 if age == 0.0 else 20))
    (tmp_path / "systemctl").write_text(SYSTEMCTL)
    (tmp_path / "systemctl").chmod(0o755)
    # A process name may contain brackets and spaces.
    sleep = tmp_path / "a ) b"
    shutil.copy("/bin/sleep", sleep)
    with subprocess.Popen([str(sleep), "60"]) as member:
        try:
            (tmp_path / "pid").write_text("%d" % (0 if age is None else member.pid))
            if killed:
                time.sleep(0.3)
            environment = {"PATH": "%s:/usr/bin:/bin" % tmp_path, "HERE": str(tmp_path)}
            result = subprocess.run(shlex.split(command), env=environment, capture_output=True, text=True, timeout=20, check=False)
            assert (result.returncode, result.stderr) == (0, "")
            if killed:
                assert member.wait(5) == -signal.SIGKILL
            else:
                assert member.poll() is None
        finally:
            member.kill()


def test_changed_helper_units_give_the_keeper_a_new_generation(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise systemd would keep the old units after an upgrade of the collection."""
    before = keeper_files(topology(1))["environment"]
    monkeypatch.setattr(keeper_config, "KILL_REQUEST", "/run/elsewhere")
    assert before and keeper_files(topology(1))["environment"] != before


def test_a_host_without_a_member_gets_a_clear_error() -> None:
    with pytest.raises(AnsibleFilterError, match="keeper_config: db1 is not a HoraeMeta member"):
        FILTERS["keeper_config"](topology().to_dict(), "db1", SPEC)


def test_the_unit_has_a_sandbox_and_resource_limits() -> None:
    """The keeper must not use more of a member's host than it needs, or write outside its own directories."""
    spec = yaml.safe_load((ROLE / "vars" / "main.yml").read_text())["__shard_keeper_unit"]
    spec.update(description="d", user="k", group="k", writable=["/var/lib/k"], private_users=True)
    spec["extra"] = {name: str(value) for name, value in spec["extra"].items()}
    lines = FILTERS["service_unit"](spec).splitlines()
    assert {"ProtectSystem=strict", "MemoryDenyWriteExecute=yes", "NoNewPrivileges=yes", "ReadWritePaths=/var/lib/k"} <= set(lines)
    assert {line.split("=")[0] for line in lines} >= {"MemoryMax", "CPUQuota", "TasksMax", "RuntimeDirectory"}


def test_the_keeper_needs_only_python_3_8_and_the_standard_library() -> None:
    """It has to run on Debian 11's Python and on older versions."""
    files = {file["name"][:-3]: file["content"] for file in keeper_files(topology())["configs"] if file["name"].endswith(".py")}
    nodes = [node for source in files.values() for node in ast.walk(ast.parse(source, feature_version=(3, 8)))]
    imported = {alias.name.split(".")[0] for node in nodes if isinstance(node, ast.Import) for alias in node.names}
    imported |= {str(node.module).split(".")[0] for node in nodes if isinstance(node, ast.ImportFrom)}
    assert imported <= set(sys.stdlib_module_names) | set(files)


def test_every_setting_of_the_program_comes_from_the_model() -> None:
    """No setting may have an implicit default."""
    config = keeper_files(topology())["config"]
    assert set(config) == {field.name for field in dataclasses.fields(service.Settings)} - {"others"} | {"members", *decisions.DERIVED_KEYS}


def test_a_diff_shows_the_configuration_but_not_the_program() -> None:
    assert [file["name"] for file in keeper_files(topology())["configs"] if not file.get("code")] == ["keeper.json"]
