"""The two hosts that converge.yml leaves bare. test_apart.py deploys them, and test_undone.py removes everything again."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import fingerprint

OPERATOR = {
    "ansible_user": "ops-password",
    "ansible_become": True,
    "ansible_become_password": "lab-password",
}


@pytest.fixture(scope="session")
def apart(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A separate inventory for the two bare hosts."""
    result = subprocess.run(["ansible-inventory", "-i", str(inventory), "--list"], check=True, capture_output=True, text=True, timeout=60)
    hostvars = json.loads(result.stdout)["_meta"]["hostvars"]
    groups = {"horaemeta": "meta", "horaedb": "data"}
    path = tmp_path_factory.mktemp("apart") / "hosts.json"
    path.write_text(json.dumps({group: {"hosts": {host: dict(hostvars[host], **OPERATOR)}} for group, host in groups.items()}))
    return path


@pytest.fixture(scope="session")
def hosts(on: Callable[[str], Any]) -> dict[str, Any]:
    return {name: on(name) for name in ("meta", "data")}


@pytest.fixture(scope="session")
def fresh(hosts: dict[str, Any]) -> fingerprint.Fingerprint:
    """The fingerprint of the hosts before anything is deployed. The first test takes it."""
    return fingerprint.take(hosts)
