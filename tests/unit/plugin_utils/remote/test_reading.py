"""The fast path for reading a cluster, compared with the cluster_info module that it replaces."""

from __future__ import annotations

import json
import subprocess
import sys
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.verification.cluster_info import cluster_info
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import reading

from tests.unit.helpers.cluster_world import World


class FakeAction:
    """A fake action plugin that runs commands on this machine, without access to the collection."""

    _templar = SimpleNamespace(template=lambda value: value)

    def __init__(self, pipelining: bool = True) -> None:
        self._connection = SimpleNamespace(is_pipelining_enabled=lambda: pipelining)
        self.modules: list[tuple[str, dict[str, Any]]] = []

    def _low_level_execute_command(self, command: str, in_data: bytes) -> dict[str, Any]:
        process = subprocess.run(
            ["/bin/sh", "-c", command], cwd="/", env={"PATH": "/usr/bin:/bin"}, input=in_data, capture_output=True, check=False, timeout=30
        )
        # With ssh, a broken pipe would mark the host as unreachable.
        assert b"Broken pipe" not in process.stderr
        return {"rc": process.returncode, "stdout": process.stdout.decode(), "stderr": process.stderr.decode()}

    def _execute_module(self, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        assert "ansible_python_interpreter" in task_vars
        self.modules.append((module_name, module_args))
        return {"changed": False, "msg": "the module"}


def test_the_fast_path_matches_the_module_without_the_collection_installed(world: World) -> None:
    """If a required file isn't sent, every playbook falls back to the module and reads the cluster twice."""
    action, arguments = FakeAction(), {"topology": world.topology.to_dict(), "journal": 3}
    result = reading.read_cluster(action, arguments, {"ansible_python_interpreter": "echo Welcome; python3"})
    assert action.modules == []
    params = {name: arguments.get(name, spec.get("default")) for name, spec in options.READ_ARGUMENTS.items()}
    assert result == json.loads(json.dumps(cluster_info(params)))
    assert result["summary"]["leader"] == "meta1"


@pytest.mark.parametrize(
    ("pipelining", "python", "overrides"),
    [(False, "", {}), (True, "/no/python", {}), (True, "echo hello #", {}), (True, "echo 3 #", {}), (True, sys.executable, {"request_timeout": 0})],
    ids=["no pipelining", "no such Python", "the output is not JSON", "the output is a number", "a wrong option"],
)
def test_the_module_runs_if_the_fast_path_fails(world: World, pipelining: bool, python: str, overrides: dict[str, Any]) -> None:
    """Any host that can run modules must be able to read its cluster, and an invalid option must not cause a traceback."""
    action, arguments = FakeAction(pipelining), {"topology": world.topology.to_dict(), **overrides}
    result = reading.read_cluster(action, arguments, {"ansible_python_interpreter": python})
    assert result["msg"] == "the module"
    assert action.modules == [("horaedb.cluster.cluster_info", arguments)]
