"""One member and one data node on one host, as deployed by converge.yml."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support import fingerprint, playbook
from tests.support.cluster import Cluster, until
from tests.support.hangs import Hangs
from tests.support.keys import Keys
from tests.support.load import daemons_of
from tests.support.machines import Machines
from tests.support.rows import Rows
from tests.support.services import process
from tests.support.traffic import Reader

DAEMONS = ("horaemeta", "horaedb")
CHANGE = {"horaemeta_settings": {"log": {"level": "debug"}}, "horaedb_settings": {"logger": {"level": "debug"}}}


def test_a_single_member_needs_no_proxy(on: Callable[[str], Any]) -> None:
    assert not on("one").service("horaedb-meta-proxy").is_running
    assert not on("one").file("/opt/horaedb-meta-proxy").exists


def test_adopt_reads_the_running_daemons(inventory: Path, on: Callable[[str], Any]) -> None:
    """adopt.yml finds each daemon's configuration file, reports its values and changes no host."""
    hosts = {"one": on("one")}
    before = fingerprint.take(hosts, fingerprint.CHANGING_PATHS)
    run = playbook.run("playbooks/adopt.yml", inventory, "--limit", "one")
    assert (run.rc, run.changed) == (0, 0), run.output
    for words in ("horaemeta_default_cluster_node_count: 1", "horaedb_settings", "This collection installed it"):
        assert words in run.output, words
    assert "HORAE_TEST_PASSWORD" in run.output and "canary-in-the-environment" not in run.output
    assert fingerprint.differences(before, fingerprint.take(hosts, fingerprint.CHANGING_PATHS)) == []


def test_both_daemons_are_restarted_on_one_host(inventory: Path, cluster: Cluster, on: Callable[[str], Any]) -> None:
    """Both processes get the new configuration, the member starts before the node, and no shard or row is lost."""
    rows = Rows(cluster)
    rows.write()
    before = cluster.assert_whole()
    old = {daemon: process(on("one"), daemon) for daemon in DAEMONS}
    with Reader(rows.readers()) as reader:
        run = playbook.run("site.yml", inventory, variables=CHANGE)
    assert run.rc == 0, run.output
    new = {daemon: process(on("one"), daemon) for daemon in DAEMONS}
    for daemon in DAEMONS:
        unit = on("one").file("/etc/systemd/system/%s.service" % daemon).content_string
        assert "Environment=HORAE_GENERATION=%s\n" % new[daemon].generation in unit
        assert new[daemon].generation != old[daemon].generation
        assert on("one").file("/opt/%s/staged" % daemon).exists is False
    # HoraeDB crashes if it is started before the member is back, and after three crashes the restart counts as failed.
    assert on("one").check_output("systemctl show --value --property=NRestarts horaedb") == "0"
    assert reader.attempts
    print("outages: %s" % reader.outages("one"))
    assert cluster.assert_whole() == before
    rows.assert_kept()
    second_run = playbook.run("site.yml", inventory, variables=CHANGE)
    assert (second_run.rc, second_run.changed) == (0, 0), second_run.output
    assert {daemon: process(on("one"), daemon) for daemon in DAEMONS} == new


def test_the_only_host_is_rebooted(inventory: Path, cluster: Cluster) -> None:
    """The reboot completes although it stops the only member."""
    machines, rows = Machines(inventory), Rows(cluster, "booted")
    rows.write()
    view, boot = cluster.assert_whole(), machines.boot_id("one")
    run = playbook.run("playbooks/downtime.yml", inventory, variables={**CHANGE, "horaedb_downtime_reboot": True})
    assert run.rc == 0, run.output
    assert machines.boot_id("one") != boot
    assert cluster.assert_whole() == view
    rows.assert_kept()


def test_the_keeper_restarts_a_hung_single_member(inventory: Path, cluster: Cluster, on: Callable[[str], Any]) -> None:
    """A hung leader without a successor is restarted, and its data node isn't forgotten meanwhile."""
    if daemons_of(cluster) == "real":
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")
    machines, rows, hangs = Machines(inventory), Rows(cluster, "hung"), Hangs(cluster, Keys(cluster), on)
    rows.write()
    view = cluster.assert_whole()
    with Reader(rows.readers()) as reader, hangs.met("one"):
        machines.crash("one", "horaemeta")
        # The restarted member is elected once its old leader key has expired. It then hangs, is restarted, and waits for the key to expire again.
        until(hangs.uncured, 60)
        until(cluster.problem, 45)
    print("outages: %s" % reader.outages("one"))
    assert cluster.assert_whole() == view
    rows.assert_kept()
