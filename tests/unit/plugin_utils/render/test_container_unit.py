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


@pytest.mark.parametrize("engine", service_container.ENGINES)
def test_the_unit_matches_the_golden_file(engine: str) -> None:
    """The file shows the sandbox, the bypassed entrypoint, and that variables are passed without their values. Review each change."""
    assert unit(engine) == (GOLDEN / ("horaedb-%s.service" % engine)).read_text(encoding="utf-8")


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
    command = unit("docker", limit_nofile=1234).replace("\\\n", "").split("ExecStart=")[1].splitlines()[0]
    assert "--ulimit=nofile=1234:1234" in command.split()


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
