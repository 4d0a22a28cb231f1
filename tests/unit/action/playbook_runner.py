"""Run ansible-playbook on this machine with a generated inventory.

The hosts have addresses in 0.0.0.0/8. The kernel sends no packets to that network, so no request gets an answer.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
from dataclasses import dataclass
from typing import Any

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
# Directories that never exist, and a directory that has files on every machine with Debian packages.
MISSING_DATA_DIRS = {"horaemeta_data_dir": "/nonexistent/meta", "horaedb_data_dir": "/nonexistent/db"}
NONEMPTY_DIR = "/var/lib/dpkg"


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
        default_variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, **MISSING_DATA_DIRS}
        inventory = {"all": {"vars": {**default_variables, **variables}, "children": groups}}
        (self._folder / "inventory.yml").write_text(yaml.safe_dump(inventory))
        (self._folder / "play.yml").write_text(yaml.safe_dump([{"gather_facts": False, **play} for play in plays]))
        run = ansible(self._folder, "playbook", "-i", "inventory.yml", "play.yml", *arguments)
        saved = {path.stem: json.loads(path.read_text()) for path in self._folder.glob("*.json")}
        return Run(run.returncode, run.stdout + run.stderr, saved)

    def save_task(self, name: str) -> dict[str, Any]:
        """Return a task that saves the registered variable `name` to a file named after the host."""
        return {
            "ansible.builtin.copy": {
                "content": "{{ %s | to_json }}" % name,
                "dest": str(self._folder) + "/{{ inventory_hostname }}.json",
                "mode": "0644",
            }
        }


def ansible(folder: pathlib.Path, tool: str, *arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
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
            **environment,
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def hosts(first: int, *names: str, **variables: Any) -> dict[str, Any]:
    return {"hosts": {name: {"ansible_host": "0.0.0.%d" % (first + index)} for index, name in enumerate(names)}, "vars": variables}


def topology_check_task(name: str = "checked", **options: Any) -> dict[str, Any]:
    return {"horaedb.cluster.topology_check": {"live": False, **options}, "register": name, "run_once": True}


def host_state(host: str, **changes: Any) -> dict[str, Any]:
    """Return a result of host_check for a host without data."""
    system = {"uid": 0, "architecture": "", "machine": "", "boot": "", "systemd": 252, "python": [3, 11]}
    return {"host": host, **system, "member_holds": False, "node_holds": False, "runs": {}, **changes}


GROUPS = {"horaemeta": hosts(11, "m1", "m2", "m3"), "horaedb": hosts(21, "d1", "d2", "d3")}
# One host per group: a second name for this machine would be a finding.
TWO_HOSTS = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", horaedb_binary="/usr/bin/python3")}

needs_root = pytest.mark.skipif(os.getuid() != 0, reason="preflight refuses a host where commands don't run as root")
