"""Secrets appear only in their intended files."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

import pytest
from conftest import Operator

from tests.support import canary
from tests.support.cluster import Cluster

# Set in molecule.yml.
CANARIES = ("canary-in-the-file", "canary-in-the-environment")


@pytest.fixture
def hosts(cluster: Cluster, on: Callable[[str], Any]) -> Iterable[Any]:
    return [on(name) for name in (*cluster.members, *cluster.nodes)]


def test_the_secrets_are_deployed(on: Callable[[str], Any]) -> None:
    """Confirms that the secrets are deployed. Otherwise the other tests would prove nothing."""
    assert CANARIES[0] in on("db1").file("/etc/horaedb/horaedb.toml").content_string
    for name, unit in (("db1", "horaedb"), ("meta1", "horaemeta")):
        pid = on(name).check_output("systemctl show --property=MainPID --value %s", unit)
        assert CANARIES[1] in on(name).check_output("tr '\\0' '\\n' < /proc/%s/environ", pid)
        assert canary.holders(on(name))


def test_other_users_cannot_read_secrets(hosts: Iterable[Any]) -> None:
    """Covers files, process arguments, systemd and the journal."""
    assert [leak for host in hosts for leak in canary.leaks_on(host)] == []


def test_etcd_contains_no_secret(cluster: Cluster) -> None:
    """Every snapshot would include a secret in the record, the journal or the operation lock."""
    assert canary.leaks_in_etcd(cluster.members["meta1"]) == []


def test_ansible_shows_no_secret(operator: Operator, hosts: Iterable[Any]) -> None:
    """Diffs, results and task arguments contain no old or new secret, even at the highest verbosity."""
    run = operator.run("--check", "--diff", "-vvv", **canary.CHANGED)
    assert run.rc == 0, run.output
    assert "HORAE_TEST_PASSWORD" in run.output and "key_secret" in run.output, "no diff of the files with secrets"
    assert canary.leaks("the output", run.output) == []
    assert [leak for host in hosts for leak in canary.leaks_on(host)] == []
