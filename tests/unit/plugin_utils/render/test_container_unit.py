"""The unit that runs a daemon in a container: arguments, isolation, and quoting for the shell and systemd."""

from __future__ import annotations

import pathlib
import re
import subprocess
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import container as service_container
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import service_unit

GOLDEN = pathlib.Path(__file__).parent / "golden"
CONTAINER = {"engine": "podman", "name": "horaedb", "environment": ["RUST_LOG", "A_SECRET"], "options": []}


def unit(engine: str = "podman", **change: Any) -> str:
    container = {**CONTAINER, "engine": engine, **change.pop("container", {})}
    defaults: dict[str, Any] = {
        "description": "HoraeDB data node of defaultCluster",
        "user": "horaedb",
        "group": "horaedb",
        "command": "/usr/bin/horaedb-server --config @dir@/horaedb.toml",
        "writable": ["/var/lib/horaedb", "/fast/wal"],
        "log": "/var/log/horaedb/horaedb.log",
        "success_exit_status": [1],
        "extra": {"MemoryMax": "8G"},
    }
    return service_unit(**{**defaults, **change}, container=container)


def exec_start_words(text: str) -> list[str]:
    joined = text.replace("\\\n", "")
    return next(line for line in joined.splitlines() if line.startswith("ExecStart=")).split()


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_the_unit_matches_the_golden_file(engine: str) -> None:
    assert unit(engine) == (GOLDEN / ("horaedb-%s.service" % engine)).read_text(encoding="utf-8")


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_the_container_runs_with_the_sandbox_options(engine: str) -> None:
    required_options = {"--cap-drop=all", "--security-opt=no-new-privileges", "--read-only", "--pull=never", "--rm", "--network=host"}
    assert required_options <= set(exec_start_words(unit(engine)))
    assert "--volume=@dir@:@dir@:ro" in exec_start_words(unit(engine))


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_output_goes_only_to_the_log_file_of_the_unit(engine: str) -> None:
    assert "--log-driver=none" in exec_start_words(unit(engine)) and "StandardOutput=append:/var/log/horaedb/horaedb.log" in unit(engine)


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_the_upstream_entrypoint_is_bypassed(engine: str) -> None:
    """That entrypoint starts Grafana and makes the data accessible to all users."""
    assert exec_start_words(unit(engine))[-4:] == ["--entrypoint=/usr/bin/horaedb-server", "@image@", "--config", "@dir@/horaedb.toml"]


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_environment_variables_are_passed_by_name_without_values(engine: str) -> None:
    text = unit(engine)
    assert [word for word in exec_start_words(text) if word.startswith("--env")] == ["--env=HORAE_GENERATION", "--env=A_SECRET", "--env=RUST_LOG"]
    assert "EnvironmentFile=@dir@/environment" in text


def test_the_client_is_the_main_process_and_gets_the_signal_alone() -> None:
    for engine in service_container.ENGINES:
        lines = unit(engine).splitlines()
        assert "KillMode=mixed" in lines and "Type=exec" in lines and "Restart=always" in lines
        assert not [line for line in lines if line.startswith(("User=", "NoNewPrivileges=", "PrivateUsers="))], "the client runs as root"


def test_podman_keeps_the_daemon_among_the_processes_of_the_unit() -> None:
    assert {"--cgroups=disabled", "--replace", "--sdnotify=ignore"} <= set(exec_start_words(unit()))


def test_podman_gets_the_open_file_limit_of_the_unit(tmp_path: pathlib.Path) -> None:
    """Runs the command as systemd does, with a program that prints its arguments in place of podman."""
    engine = tmp_path / "podman"
    engine.write_text('#!/bin/sh\nfor word; do echo "$word"; done\n')
    engine.chmod(0o755)
    line = next(line for line in unit(user="root", group="root").splitlines() if line.startswith("ExecStart="))
    command = line.removeprefix("ExecStart=").rstrip("\\ ").replace("$$", "$").replace("/usr/bin/podman", str(engine))
    result = subprocess.run(["sh", "-c", "ulimit -Sn 123; ulimit -Hn 234; " + command], capture_output=True, text=True, check=True, timeout=30)
    assert {"--user=0:0", "--ulimit=nofile=123:234"} <= set(result.stdout.splitlines())


def test_docker_gets_the_limit_of_open_files() -> None:
    assert "--ulimit=nofile=1234:1234" in exec_start_words(unit("docker", limit_nofile=1234))


def test_a_killed_docker_client_leaves_no_container_behind() -> None:
    lines = unit("docker").splitlines()
    remove = "-/bin/sh -c '/usr/bin/docker rm --force horaedb >/dev/null 2>&1'"
    assert {"ExecStartPre=" + remove, "ExecStopPost=" + remove} <= set(lines)
    assert "Wants=network-online.target docker.service" in lines


def test_uid_and_gid_are_looked_up_on_the_host() -> None:
    line = unit(user="horae", group="data").split("ExecStart=")[1].splitlines()[0]
    assert line.startswith("""/bin/sh -c 'exec "$$0" run --user="$$(id -u horae):$$(getent group data | cut -d: -f3)" """)


def test_extra_options_are_quoted_and_come_before_the_image() -> None:
    text = unit(container={"options": ["--volume=/my certs:/etc/ssl:ro", "--label=a=50%", "--label=$HOME", '--label="q"']})
    assert '"--volume=/my certs:/etc/ssl:ro"' in text and "--label=a=50%%" in text and '"--label=$$HOME"' in text
    assert '"--label=\\"q\\""' in text
    assert text.index("50%%") < text.index("@image@")


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"container": {"engine": "rkt"}}, "there are: docker, podman"),
        ({"container": {"environment": ["A B"]}}, "environment variable"),
        ({"user": "a; rm -rf /"}, "name of a user"),
        ({"group": "$(id)"}, "name of a user or a group"),
        ({"writable": ["/a:b"]}, "can't be mounted"),
        ({"writable": ["relative"]}, "can't be mounted"),
    ],
)
def test_values_that_the_shell_or_engine_would_misread_are_refused(change: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=re.escape(message)):
        unit(**change)
