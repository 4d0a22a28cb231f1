"""Static topology: restarts, absences of more than ten seconds, and restored shards."""

from __future__ import annotations

import time
from typing import Any, Dict

from harness.cluster import UNUSED_ADDRESS
from harness.process import wait_for

from stories.helpers import (
    PANIC,
    Results,
    count,
    create,
    create_table_per_shard,
    diagnose,
    fill,
    set_topology_type,
    shortest_lock_ttl,
    transfer,
    wait_forgotten,
    wait_idle,
    wait_recovered,
    write,
)
from stories.markers import duration

CREATE_ONE = "CREATE TABLE one (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t))"


@duration(75)
def restarts(context: Any) -> Results:
    """A node is restarted, then killed, each time after acknowledged writes."""
    results: Results = {}
    cluster = context.cluster()
    cluster.start_members()
    started = time.monotonic()
    cluster.start_nodes()
    cluster.wait_ready()
    results["first start"] = time.monotonic() - started
    tables = create_table_per_shard(cluster)
    results["written"] = write(cluster, tables, 4)
    original_map = cluster.shard_map()
    # Locks that are about to expire are tested in late_renewals.
    wait_for("locks with time left", lambda: shortest_lock_ttl(cluster) > 16, 30)
    results["exit code of SIGTERM"] = cluster.nodes[0].stop()
    cluster.nodes[0].start()
    wait_for("the node to report nothing", lambda: diagnose(cluster)["unregisteredShards"], 10, 0.05)
    results["diagnose right after a restart"] = diagnose(cluster)
    results["back after a restart"] = wait_recovered(cluster, tables)
    results["same map"] = cluster.shard_map() == original_map
    results["read after a restart"] = count(cluster, tables, via=1)
    results["written"] += write(cluster, tables, 4, first=4)
    wait_for("locks with time left", lambda: shortest_lock_ttl(cluster) > 16, 30)
    cluster.nodes[1].kill()
    time.sleep(1)
    cluster.nodes[1].start()
    results["back after SIGKILL"] = wait_recovered(cluster, tables)
    results["read after SIGKILL"] = count(cluster, tables, via=2)
    return results


@duration(90)
def away_too_long(context: Any) -> Results:
    """A node is down for more than ten seconds. Its shards don't return until they are repaired."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, results["written"] = fill(cluster, 5)
    original_map = cluster.shard_map()
    lost_shards, node_tables = cluster.shards_mapped_to(2), cluster.tables_on(2)
    started = time.monotonic()
    cluster.nodes[2].stop()
    wait_forgotten(cluster, lost_shards)
    results["forgotten after"] = time.monotonic() - started
    cluster.nodes[2].start()
    # Longer than two ticks of the scheduler, and many heartbeats.
    time.sleep(12)
    results["still forgotten"] = not lost_shards & set(cluster.shard_map())
    results["holds nothing"] = cluster.shards(2) == {}
    results["its tables"] = [cluster.sql(0, "SELECT * FROM %s" % table).text for table in node_tables]
    results["other shards"] = set(cluster.shard_map()) == set(original_map) - lost_shards
    results["transfer to nobody"] = transfer(cluster, min(lost_shards), "", UNUSED_ADDRESS).body
    results["repaired in"] = repair(cluster, {shard: original_map[shard] for shard in lost_shards})
    results["same map"] = cluster.shard_map() == original_map
    results["read"] = count(cluster, tables)
    results["topology type"] = cluster.clusters()[0]["TopologyType"]
    return results


def repair(cluster: Any, assignment: Dict[int, str]) -> float:
    """Restore shards to their nodes. This works only while the topology type is dynamic."""
    started = time.monotonic()
    set_topology_type(cluster, "dynamic")
    try:
        while set(assignment) - set(cluster.shard_map()):
            assert time.monotonic() - started < 60, "not repaired"
            for shard in set(assignment) - set(cluster.shard_map()):
                assert transfer(cluster, shard, "", assignment[shard]).body == {"status": "success", "data": "success"}
            time.sleep(1)
    finally:
        set_topology_type(cluster, "static")
    cluster.wait_ready()
    return time.monotonic() - started


@duration(80)
def map_lost_while_all_serve(context: Any) -> Results:
    """All nodes have the same member as their only meta_addr, and that member, a follower, is stopped."""
    results: Results = {}
    cluster = context.cluster(proxy=False).start()
    tables = create_table_per_shard(cluster)
    write(cluster, tables, 1)
    if cluster.leader_index() == 0:
        cluster.move_leader()
    wait_idle(cluster)
    cluster.members[0].stop()
    results["forgotten after"] = wait_forgotten(cluster, set(range(8)))
    cluster.members[0].start()
    wait_for("the member back", lambda: cluster.is_healthy(0), 20)
    cluster.wait_leader()
    time.sleep(6)
    results["view"] = cluster.shard_map()
    results["nodes"] = [set(cluster.shards(i).values()) for i in range(3)]
    results["diagnose"] = diagnose(cluster)
    remote_table = next(table for table in tables if table not in cluster.tables_on(0))
    results["select through another node"] = cluster.sql(0, "SELECT * FROM %s" % remote_table).text
    cluster.move_leader()
    cluster.wait_leader()
    time.sleep(6)
    results["view after a leader move"] = cluster.shard_map()
    return results


@duration(110)
def planned_downtime(context: Any) -> Results:
    """The leadership moves right after a node was stopped: a new leader expires only nodes that have sent it a heartbeat."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, results["written"] = fill(cluster, 3)
    original_map = cluster.shard_map()
    cluster.nodes[0].kill()
    time.sleep(3)
    cluster.move_leader()
    time.sleep(35)
    results["map after 38 s"] = cluster.shard_map() == original_map
    cluster.nodes[0].start()
    results["back after the start"] = wait_recovered(cluster, tables)
    wait_idle(cluster)
    pid = cluster.nodes[1].process.pid
    cluster.nodes[1].pause()
    time.sleep(3)
    cluster.move_leader()
    time.sleep(32)
    cluster.nodes[1].resume()
    results["back after SIGCONT"] = wait_recovered(cluster, tables)
    results["same process"] = cluster.nodes[1].process.pid == pid
    results["same map"] = cluster.shard_map() == original_map
    results["read"] = count(cluster, tables)
    return results


@duration(35)
def node_counts(context: Any) -> Results:
    """A node count that is too low, and one that is too high. The nodes start one after the other."""
    low, high = context.cluster(node_count=2), context.cluster(node_count=4)
    for cluster in (low, high):
        cluster.start_members()
    for index in range(3):
        for cluster in (low, high):
            cluster.nodes[index] = cluster.node(index)
            cluster.nodes[index].start()
        time.sleep(9)
    create(low, "one")
    return {
        "too low": tuple(low.shard_counts()),
        "too high": tuple(high.shard_counts()),
        "create, too high": high.sql(0, CREATE_ONE),
        "nodes say": high.shards(0),
    }


@duration(60)
def upstream_defaults(context: Any) -> Results:
    """Lease 10 s, no fast reacquire: the previous process's locks have to expire."""
    cluster = context.cluster(lease="10s", timeout="5s", fast_reacquire=False).start()
    tables = create_table_per_shard(cluster)
    write(cluster, tables, 1)
    cluster.nodes[0].restart()
    time.sleep(1)
    seconds = 1 + wait_recovered(cluster, tables)
    return {"back after": seconds, "log": cluster.nodes[0].log(), "read": count(cluster, tables)}


@duration(75)
def restarted_again_and_again(context: Any) -> Results:
    """The same node is restarted each time as soon as the cluster is healthy. A reacquired lock keeps its old lease, which is about to expire."""
    cluster = context.cluster().start()
    tables, _ = fill(cluster, 1)
    started = time.monotonic()
    while PANIC not in cluster.nodes[0].log() and time.monotonic() - started < 60:
        cluster.nodes[0].restart()
        wait_for("the next round", lambda: cluster.is_ready() or PANIC in cluster.nodes[0].log(), 30)
    results: Results = {"panicked after": time.monotonic() - started, "log": cluster.nodes[0].log()}
    wait_recovered(cluster, tables, 90)
    return dict(results, restarts=cluster.nodes[0].restarts, read=count(cluster, tables))
