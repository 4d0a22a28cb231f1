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
    """Breaks when site.yml succeeds with a change that HoraeMeta ignores, or that would leave out a node or a member."""
    ended = run(site, *cases)
    assert_refused(ended, cases, site)
    # One execution takes the lock and reads the cluster, the second releases the lock.
    assert Counter(ended.executions.values()) == Counter([2]) and {module for _host, module in ended.executions} == {"horaedb.cluster.operation"}


def test_groups_of_other_names_are_the_same_cluster(site: Site) -> None:
    """Breaks when plays of site.yml match no host, or treat hosts as new, because the groups have other names."""
    groups = {"horaemeta": [], "horaedb": [], "tsdb_meta": site.group("horaemeta"), "tsdb_data": site.group("horaedb")}
    ended = site.run(everywhere={"horaemeta_group": "tsdb_meta", "horaedb_group": "tsdb_data"}, groups=groups)
    assert (ended.rc, ended.changed) == (0, 0)
    assert {*groups["tsdb_meta"], *groups["tsdb_data"]} <= set(ended.recap)


def test_site_does_not_end_a_planned_downtime(site: Site, cluster: Cluster) -> None:
    """Breaks when site.yml starts a data node during its planned downtime."""
    etcd = "http://%s:2379/v3/kv/" % next(iter(cluster.members.values()))
    key = {"key": base64.b64encode(b"/ansible/horaedb.cluster/defaultCluster/downtimes").decode()}
    note = b'{"db2": {"since": "2026-11-24T10:00:00Z", "who": "ann"}}'
    post(etcd + "put", {**key, "value": base64.b64encode(note).decode()})
    try:
        ended = run(site, DOWNTIME)
    finally:
        post(etcd + "deleterange", key)
    assert_refused(ended, [DOWNTIME], site)


def test_an_interrupted_restore_is_reported(site: Site, hosts: Hosts) -> None:
    """Breaks when site.yml doesn't warn about an interrupted restore, after which new tables would get the rows of lost ones."""
    hosts["meta1"].check_output("touch /var/lib/horaemeta/restored")
    try:
        ended = run(site, RESTORED)
    finally:
        hosts["meta1"].check_output("rm /var/lib/horaemeta/restored")
    assert (ended.rc, ended.changed) == (0, 0)
    assert_named(ended, RESTORED, site)


def test_a_new_binary_that_can_not_be_used_leaves_the_old_one(site: Site, binaries: Path) -> None:
    """Breaks when the old binary is replaced before the new one has been tested, or when other hosts are restarted."""
    ended = site.run(everywhere={"horaedb_binary": str(binaries / "badglibc" / "horaedb-server")})
    assert ended.rc != 0
    assert_line(ended, ["GLIBC_2.35", "newer system"])
    assert all(ended.recap[node]["failed"] == 1 for node in site.group("horaedb"))
