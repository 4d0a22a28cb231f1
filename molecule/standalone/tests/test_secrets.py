"""A secret in every setting that accepts one (molecule.yml) can be read only by root and the daemon.
test_apart.py checks the output of a deployment.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import canary, playbook
from tests.support.cluster import Cluster


@pytest.mark.parametrize(("host", "daemon"), [("one", "horaedb"), ("one", "horaemeta"), ("data", "horaedb"), ("meta", "horaemeta")])
def test_only_root_and_the_daemon_can_read_secrets(on: Callable[[str], Any], host: str, daemon: str) -> None:
    """Covers files, process arguments, the journal and the environments of processes."""
    assert any(path.startswith("/opt/%s/" % daemon) for path in canary.holders(on(host))), "no secret was deployed, so this proves nothing"
    assert canary.leaks_on(on(host)) == []


def test_a_diff_shows_neither_the_old_secret_nor_the_new_one(inventory: Path, on: Callable[[str], Any]) -> None:
    """The comparison also leaves no secret on the host."""
    run = playbook.run("site.yml", inventory, "-vvv", "--diff", "--check", variables=canary.CHANGED)
    assert run.rc == 0, run.output
    assert "HORAE_TEST_PASSWORD" in run.output and "key_secret" in run.output, "no diff of the files with secrets"
    assert canary.leaks("the output", run.output) == []
    assert canary.leaks_on(on("one")) == []


def test_the_cluster_stores_no_secret(cluster: Cluster) -> None:
    """The record and the journal contain no secret."""
    assert canary.leaks_in_etcd(cluster.members["one"]) == []
