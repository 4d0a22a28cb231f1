"""From three data nodes to five, two and three, under load."""

import contextlib
import re
from collections import Counter

from tests.support.operator import once
from tests.support.resizing import LONGEST_OUTAGE, PARTED
from tests.support.traffic import get


def assert_resized(site, shard_counts, outages):
    cluster = site.cluster
    assert sorted(Counter(cluster.assert_whole().values()).values()) == shard_counts
    assert get(cluster.api(cluster.leader()) + "/api/v1/clusters")["data"][0]["MinNodeCount"] == len(cluster.nodes)
    assert site.machines.on("meta1").file("/etc/horaemeta/horaemeta.toml").contains("default-cluster-node-count = %d" % len(cluster.nodes))
    site.assert_tidy()
    site.assert_durable()
    assert site.done("site").changed == 0
    assert max(seconds for table, seconds in outages.items() if table != PARTED) <= LONGEST_OUTAGE


def test_new_nodes_join_without_shards(site):
    view = site.cluster.assert_whole()
    site.use("db1", "db2", "db3", "db4", "db5")
    site.refused("site", "--limit", "db4,db5", expect=("without --limit",))
    with site.under_load():
        run = site.done("site")
    assert "No shard is on db4, db5 yet" in run.output and "horaedb.cluster.rebalance" in run.output
    assert site.cluster.assert_whole() == view


def test_a_rebalance_follows_the_plan_of_check_mode(site):
    view = site.cluster.assert_whole()
    plan = re.findall(r"(?m)^(\d) +(db\d) +(db\d) +[\d.]+ MiB +[\d.]+ GiB$", site.done("rebalance", "--check", "--diff").output)
    assert len(plan) == 2 and site.cluster.assert_whole() == view
    outages = []
    with contextlib.ExitStack() as stack:
        # Writes change the sizes, and so the plan.
        site.done("rebalance", watch=once("Plan the moves", do=lambda: outages.append(stack.enter_context(site.under_load()))))
    assert site.cluster.assert_whole() == {**view, **{int(shard): target for shard, _source, target in plan}}
    assert any(site.machines.on(host).run("ls /var/backups/horaemeta/*.snapshot").rc == 0 for host in site.cluster.members)
    assert site.done("rebalance").changed == 0
    assert_resized(site, [1, 1, 2, 2, 2], outages[0])


def test_three_nodes_are_emptied_and_removed(site):
    site.refused("site", groups={"horaedb": ["db1", "db3"]}, expect=("live.nodes-removed", "remove_node"))
    with site.under_load() as outages:
        site.done("remove_node", "--limit", "db2,db4,db5")
    assert not any(site.machines.runs(host, "horaedb") for host in ("db2", "db4", "db5"))
    assert site.done("remove_node", "--limit", "db2,db4,db5").changed == 0
    site.use("db1", "db3")
    site.done("site")
    assert_resized(site, [4, 4], outages)


def test_a_removed_node_joins_again(site):
    site.use("db1", "db2", "db3")
    site.done("site")
    with site.under_load() as outages:
        site.done("rebalance")
    assert_resized(site, [2, 3, 3], outages)
