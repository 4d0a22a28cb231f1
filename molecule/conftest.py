"""Fixtures of all scenarios. To run tests without Molecule, on any lab: pytest molecule/default/tests --ansible-inventory FOLDER."""

from __future__ import annotations

import functools
import os
from collections.abc import Callable, Generator
from pathlib import Path
from typing import Any

import pytest
import testinfra

from tests.support.cluster import Cluster
from tests.support.inventory import hostvars

FAILED = pytest.StashKey[bool]()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]  # noqa: ARG001 (pytest defines the signature)
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    item.stash[FAILED] = item.stash.get(FAILED, False) or report.failed
    return report


@pytest.fixture
def failed(request: pytest.FixtureRequest) -> Callable[[], bool]:
    """Return whether this test has failed, for fixtures that clean up after a failed test."""
    return lambda: request.node.stash.get(FAILED, False)


@pytest.fixture(scope="session")
def inventory(request: pytest.FixtureRequest) -> Path:
    """The folder with hosts and variables that Molecule also passes to the playbooks."""
    folder = request.config.getoption("ansible_inventory") or Path(os.environ["MOLECULE_INVENTORY_FILE"]).parent
    return Path(folder)


@pytest.fixture(scope="session")
def on(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Any]:
    """Return testinfra's host, such as on("db1"), with a persistent connection. testinfra's ansible:// opens a new one for each command."""
    values = hostvars(inventory)
    sockets = tmp_path_factory.mktemp("ssh")

    @functools.cache
    def host(name: str) -> Any:
        host_vars = values[name]
        return testinfra.get_host(
            "ssh://%(ansible_user)s@%(ansible_host)s" % host_vars,
            ssh_identity_file=host_vars["ansible_ssh_private_key_file"],
            ssh_extra_args=host_vars["ansible_ssh_common_args"],
            controlpath=str(sockets / name),
        )

    return host


@pytest.fixture(scope="session")
def cluster(inventory: Path) -> Cluster:
    return Cluster.of(inventory)
