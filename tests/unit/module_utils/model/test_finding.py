"""Findings of many hosts."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding, by_value, merged


def test_the_same_finding_on_a_thousand_hosts_is_merged_and_short() -> None:
    hosts = ["db%d" % n for n in range(1000)]
    [common, other] = merged([*(Finding("a.b", (host,), "it is 0.", "Set it.") for host in hosts), Finding("a.b", ("db1",), "it is 1.", "Set it.")])
    assert (common.hosts, other.hosts) == (tuple(hosts), ("db1",))
    assert "db9 and 990 more" in common.sentence() and len(common.sentence()) < 200
    assert len(by_value([(host, 1) for host in hosts])) < 200
    assert len(by_value([(host, host) for host in hosts])) < 200
