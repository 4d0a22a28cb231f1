"""Static topology: restarts, absences of more than ten seconds, and restored shards."""

from __future__ import annotations

import time
from typing import Any, Dict, Tuple

from harness.cluster import NOBODY
from harness.process import wait_for

from stories.acts import (
    PANIC,
    Seen,
    count,
    create,
    diagnose,
    forgotten,
    least_lock,
    set_topology_type,
    settle,
    table_per_shard,
    transfer,
    wait_whole,
    write,
)
from stories.telling import takes

CREATE_ONE = "CREATE TABLE one (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t))"


@takes(75)
def restarts(stage: Any) -> Seen:
    """A node is restarted, then killed, each time after acknowledged writes."""
    results: Seen = {}
    cluster = stage.cluster()
    cluster.start_members()
    started = time.monotonic()
    cluster.start_nodes()
    cluster.wait_ready()
    results["first start"] = time.monotonic() - started
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 4)
    before = cluster.view()
    # Locks that are about to expire are tested in late_renewals.
    wait_for("locks with time left", lambda: least_lock(cluster) > 16, 30)
    results["exit code of SIGTERM"] = cluster.nodes[0].stop()
    cluster.nodes[0].start()
    wait_for("the node to report nothing", lambda: diagnose(cluster)["unregisteredShards"], 10, 0.05)
    results["diagnose right after a restart"] = diagnose(cluster)
    results["back after a restart"] = wait_whole(cluster, tables)
    results["same map"] = cluster.view() == before
    results["read after a restart"] = count(cluster, tables, through=1)
    results["written"] += write(cluster, tables, 4, first=4)
    wait_for("locks with time left", lambda: least_lock(cluster) > 16, 30)
    cluster.nodes[1].kill()
    time.sleep(1)
    cluster.nodes[1].start()
    results["back after SIGKILL"] = wait_whole(cluster, tables)
    results["read after SIGKILL"] = count(cluster, tables, through=2)
    return results


@takes(90)
def away_too_long(stage: Any) -> Seen:
    """A node is down for more than ten seconds. Its shards don't return until they are repaired."""
    results: Seen = {}
    cluster = stage.cluster().start()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 5)
    settle(cluster)
    record = cluster.view()
    lost, its_tables = cluster.mapped_to(2), cluster.tables_on(2)
    started = time.monotonic()
    cluster.nodes[2].stop()
    forgotten(cluster, lost)
    results["forgotten after"] = time.monotonic() - started
    cluster.nodes[2].start()
    # Longer than two ticks of the scheduler, and many heartbeats.
    time.sleep(12)
    results["still forgotten"] = not lost & set(cluster.view())
    results["holds nothing"] = cluster.shards(2) == {}
    results["its tables"] = [cluster.sql(0, "SELECT * FROM %s" % table).text for table in its_tables]
    results["other shards"] = set(cluster.view()) == set(record) - lost
    results["transfer to nobody"] = transfer(cluster, min(lost), "", NOBODY).body
    results["repaired in"] = repair(cluster, {shard: record[shard] for shard in lost})
    results["same map"] = cluster.view() == record
    results["read"] = count(cluster, tables)
    results["topology type"] = cluster.clusters()[0]["TopologyType"]
    return results


def repair(cluster: Any, assignment: Dict[int, str]) -> float:
    """Restore shards to their nodes. This works only while the topology type is dynamic."""
    started = time.monotonic()
    set_topology_type(cluster, "dynamic")
    try:
        while set(assignment) - set(cluster.view()):
            assert time.monotonic() - started < 60, "not repaired"
            for shard in set(assignment) - set(cluster.view()):
                assert transfer(cluster, shard, "", assignment[shard]).body == {"status": "success", "data": "success"}
            time.sleep(1)
    finally:
        set_topology_type(cluster, "static")
    cluster.wait_ready()
    return time.monotonic() - started


@takes(80)
def map_lost_while_all_serve(stage: Any) -> Seen:
    """All nodes have the same member as their only meta_addr, and that member, a follower, is stopped."""
    results: Seen = {}
    cluster = stage.cluster(proxy=False).start()
    tables = table_per_shard(cluster)
    write(cluster, tables, 1)
    if cluster.leader_index() == 0:
        cluster.move_leader()
    settle(cluster)
    cluster.members[0].stop()
    results["forgotten after"] = forgotten(cluster, set(range(8)))
    cluster.members[0].start()
    wait_for("the member back", lambda: cluster.healthy(0), 20)
    cluster.wait_leader()
    time.sleep(6)
    results["view"] = cluster.view()
    results["nodes"] = [set(cluster.shards(i).values()) for i in range(3)]
    results["diagnose"] = diagnose(cluster)
    elsewhere = next(table for table in tables if table not in cluster.tables_on(0))
    results["select through another node"] = cluster.sql(0, "SELECT * FROM %s" % elsewhere).text
    cluster.move_leader()
    cluster.wait_leader()
    time.sleep(6)
    results["view after a leader move"] = cluster.view()
    return results


@takes(110)
def planned_downtime(stage: Any) -> Seen:
    """The leadership moves right after a node was stopped: a new leader expires only nodes that have sent it a heartbeat."""
    results: Seen = {}
    cluster = stage.cluster().start()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 3)
    settle(cluster)
    before = cluster.view()
    cluster.nodes[0].kill()
    time.sleep(3)
    cluster.move_leader()
    time.sleep(35)
    results["map after 38 s"] = cluster.view() == before
    cluster.nodes[0].start()
    results["back after the start"] = wait_whole(cluster, tables)
    settle(cluster)
    process = cluster.nodes[1].process.pid
    cluster.nodes[1].pause()
    time.sleep(3)
    cluster.move_leader()
    time.sleep(32)
    cluster.nodes[1].resume()
    results["back after SIGCONT"] = wait_whole(cluster, tables)
    results["same process"] = cluster.nodes[1].process.pid == process
    results["same map"] = cluster.view() == before
    results["read"] = count(cluster, tables)
    return results


def spread(cluster: Any) -> Tuple[int, ...]:
    return tuple(len(cluster.mapped_to(i)) for i in range(len(cluster.nodes)))


@takes(35)
def node_counts(stage: Any) -> Seen:
    """A node count that is too low, and one that is too high. The nodes start one after the other."""
    low, high = stage.cluster(node_count=2), stage.cluster(node_count=4)
    for cluster in (low, high):
        cluster.start_members()
    for index in range(3):
        for cluster in (low, high):
            cluster.nodes[index] = cluster.node(index)
            cluster.nodes[index].start()
        time.sleep(9)
    create(low, "one")
    return {"too low": spread(low), "too high": spread(high), "create, too high": high.sql(0, CREATE_ONE), "nodes say": high.shards(0)}


@takes(60)
def upstream_defaults(stage: Any) -> Seen:
    """Lease 10 s, no fast reacquire: the previous process's locks have to expire."""
    cluster = stage.cluster(lease="10s", timeout="5s", fast_reacquire=False).start()
    tables = table_per_shard(cluster)
    write(cluster, tables, 1)
    cluster.nodes[0].stop()
    cluster.nodes[0].start()
    time.sleep(1)
    seconds = 1 + wait_whole(cluster, tables)
    return {"back after": seconds, "log": cluster.nodes[0].log(), "read": count(cluster, tables)}


@takes(75)
def restarted_again_and_again(stage: Any) -> Seen:
    """The same node is restarted each time as soon as the cluster is healthy. A reacquired lock keeps its old lease, which is about to expire."""
    cluster = stage.cluster().start()
    tables = table_per_shard(cluster)
    write(cluster, tables, 1)
    settle(cluster)
    started = time.monotonic()
    while PANIC not in cluster.nodes[0].log() and time.monotonic() - started < 60:
        cluster.nodes[0].stop()
        cluster.nodes[0].start()
        wait_for("the next round", lambda: cluster.ready() or PANIC in cluster.nodes[0].log(), 30)
    results: Seen = {"panicked after": time.monotonic() - started, "log": cluster.nodes[0].log()}
    wait_whole(cluster, tables, 90)
    return dict(results, restarts=cluster.nodes[0].restarts, read=count(cluster, tables))
