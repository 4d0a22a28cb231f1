"""A running cluster: impossible changes and unusable binaries are refused, and nothing is restarted."""

from __future__ import annotations

import base64
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest
from cases import DOWNTIME, RESTORED, RUNNING, Case
from conftest import Hosts
from refusal import assert_line, assert_named, assert_refused, names, run

from tests.support import fingerprint
from tests.support.cluster import Cluster
from tests.support.site import Site
from tests.support.traffic import post


@pytest.fixture(scope="module", autouse=True)
def untouched(site: Site, hosts: Hosts, cluster: Cluster) -> Iterator[None]:
    """Check that all tests of this file leave every file, process and shard unchanged."""
    site.deploy()
    # One test removes this member from the inventory. The cluster must be detected even if its leader isn't in the inventory.
    cluster.move_leader("meta3")
    view = cluster.assert_whole()
    before = fingerprint.take(hosts, fingerprint.CHANGING_PATHS)
    yield
    assert not (differences := fingerprint.differences(before, fingerprint.take(hosts, fingerprint.CHANGING_PATHS))), "\n".join(differences)
    assert site.deploy().changed == 0
    assert cluster.assert_whole() == view


@pytest.mark.parametrize("cases", RUNNING, ids=names)
def test_impossible_changes_are_refused(cases: Sequence[Case], site: Site) -> None:
    """site.yml refuses a change that HoraeMeta ignores, or that would leave out a node or a member."""
    result = run(site, *cases)
    assert_refused(result, cases, site)
    # One execution takes the lock and reads the cluster, the second releases the lock.
    assert Counter(result.executions.values()) == Counter([2]) and {module for _host, module in result.executions} == {"horaedb.cluster.operation"}


def test_renaming_the_groups_changes_nothing(site: Site) -> None:
    groups = {"horaemeta": [], "horaedb": [], "tsdb_meta": site.group("horaemeta"), "tsdb_data": site.group("horaedb")}
    result = site.run(everywhere={"horaemeta_group": "tsdb_meta", "horaedb_group": "tsdb_data"}, groups=groups)
    assert (result.rc, result.changed) == (0, 0)
    assert {*groups["tsdb_meta"], *groups["tsdb_data"]} <= set(result.recap)


def test_site_does_not_end_a_planned_downtime(site: Site, cluster: Cluster) -> None:
    etcd = "http://%s:2379/v3/kv/" % next(iter(cluster.members.values()))
    key = {"key": base64.b64encode(b"/ansible/horaedb.cluster/defaultCluster/downtimes").decode()}
    downtime_record = b'{"db2": {"since": "2026-11-24T10:00:00Z", "who": "ann"}}'
    post(etcd + "put", {**key, "value": base64.b64encode(downtime_record).decode()})
    try:
        result = run(site, DOWNTIME)
    finally:
        post(etcd + "deleterange", key)
    assert_refused(result, [DOWNTIME], site)


def test_an_interrupted_restore_is_reported(site: Site, hosts: Hosts) -> None:
    """site.yml must warn, because new tables would get the rows of lost ones."""
    hosts["meta1"].check_output("touch /var/lib/horaemeta/restored")
    try:
        result = run(site, RESTORED)
    finally:
        hosts["meta1"].check_output("rm /var/lib/horaemeta/restored")
    assert (result.rc, result.changed) == (0, 0)
    assert_named(result, RESTORED, site)


def test_an_unusable_binary_does_not_replace_the_old_one(site: Site, binaries: Path) -> None:
    result = site.run(everywhere={"horaedb_binary": str(binaries / "badglibc" / "horaedb-server")})
    assert result.rc != 0
    assert_line(result, ["GLIBC_2.35", "newer system"])
    assert all(result.recap[node]["failed"] == 1 for node in site.group("horaedb"))
