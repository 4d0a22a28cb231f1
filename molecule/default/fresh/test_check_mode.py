"""Check mode on hosts without a deployment. prepare.yml runs this."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.support import fingerprint, playbook
from tests.support.cluster import Cluster


def test_check_mode_on_fresh_hosts_predicts_all_changes_and_makes_none(inventory: Path, cluster: Cluster, on: Callable[[str], Any]) -> None:
    hosts = {name: on(name) for name in (*cluster.members, *cluster.nodes)}
    before = fingerprint.take(hosts)
    run = playbook.run("site.yml", inventory, "--check", "--diff")
    assert run.rc == 0, run.output
    assert all(run.recap[host]["changed"] for host in hosts), "check mode predicts no change for at least one host:\n" + run.output
    assert "horaemeta.toml" in run.output and "horaedb.toml" in run.output, "no diff of the configurations:\n" + run.output
    assert fingerprint.differences(before, fingerprint.take(hosts)) == []
