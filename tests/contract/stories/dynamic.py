"""Dynamic topology on shared storage: failover, a lost shard map, a frozen scheduler, additional nodes."""

from __future__ import annotations

import time
from typing import Any, List, Set, Tuple

from harness.cluster import NAME, Cluster
from harness.process import wait_for

from stories.acts import (
    FIRST_PLAN,
    HEARTBEATS,
    Seen,
    count,
    create,
    diagnose,
    forgotten,
    quiet,
    revoke_locks,
    seconds_until,
    set_frozen,
    settle,
    table_per_shard,
    transfer,
    write,
)
from stories.telling import takes

SHARD_TOTAL = 8
TRANSFERS = 4


def served_by_others(cluster: Cluster, dead: int) -> bool:
    """Return True if every shard is mapped to another node and Ready there."""
    return cluster.ready() and not cluster.mapped_to(dead)


@takes(130)
def failover(stage: Any) -> Seen:
    results: Seen = {}
    cluster = stage.cluster(topology="dynamic", **stage.shared_storage())
    cluster.start_members()
    cluster.start_nodes()
    results["first start"] = seconds_until("all Ready", cluster.ready, 40)
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 3)
    settle(cluster)
    before = cluster.view()
    cluster.nodes[0].stop()
    cluster.nodes[0].start()
    results["quick restart"] = seconds_until("back", lambda: cluster.ready() and cluster.view() == before, 30)
    settle(cluster)
    cluster.nodes[2].kill()
    results["failover"] = seconds_until("failover", lambda: served_by_others(cluster, 2), 70)
    results["read after the failover"] = count(cluster, tables)
    cluster.nodes[2].start()
    results["rebalanced after the return"] = seconds_until("its share", lambda: cluster.ready() and cluster.view() == before, 60)
    settle(cluster)
    cluster.nodes[1].stop()
    started = time.monotonic()
    revoke_locks(cluster, 1)
    wait_for("failover", lambda: served_by_others(cluster, 1), 60)
    results["failover with revoked locks"] = time.monotonic() - started
    results["read"] = count(cluster, tables)
    return results


def hung_until_forgotten(cluster: Cluster, node: int) -> Tuple[Set[int], float]:
    """Pause a node until its shards are forgotten. Return the shards, which it still has, and the seconds that this took."""
    for _ in range(TRANSFERS):
        mine = cluster.mapped_to(node)
        cluster.nodes[node].pause()
        started = time.monotonic()
        forgotten(cluster, mine)
        seconds = time.monotonic() - started
        cluster.nodes[node].resume()
        time.sleep(8)
        on_other_nodes = {shard for other in range(len(cluster.nodes)) if other != node for shard in cluster.shards(other)}
        if mine <= set(cluster.shards(node)) - on_other_nodes:
            return mine, seconds
        # The scheduler ran during the pause: it ordered this node to close a shard, or another one to open it.
        cluster.move_leader()
        settle(cluster)
    raise AssertionError("a shard of the node that hung was moved %d times" % TRANSFERS)


@takes(75)
def map_lost(stage: Any) -> Seen:
    """A node hangs for 14 s. It then runs and reports its shards as Ready, but can't be routed to until the leadership moves."""
    results: Seen = {}
    cluster = stage.cluster(topology="dynamic", **stage.shared_storage()).start()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 1)
    settle(cluster)
    mine, results["forgotten after"] = hung_until_forgotten(cluster, 1)
    results["node says"] = set(cluster.shards(1).values())
    results["still lost"] = not mine & set(cluster.view())
    # On a busy machine, other shards may still be opening.
    wait_for("nobody on the way", lambda: not any(diagnose(cluster).values()), 20)
    results["diagnose"] = diagnose(cluster)
    cluster.move_leader()
    results["repaired by a leader move"] = seconds_until("the map", lambda: mine <= cluster.mapped_to(1), 20)
    results["read"] = count(cluster, tables)
    settle(cluster)
    shard = min(mine)
    other = next(cluster.node_name(i) for i in (0, 2))
    for _ in range(TRANSFERS):
        assert transfer(cluster, shard, cluster.node_name(1), other).status == 200
        results["transferred"] = seconds_until("transferred", lambda: cluster.view().get(shard) == other, 15)
        results["reverted"] = seconds_until("reverted", lambda: cluster.shards(1).get(shard) == "Ready", 30)
        time.sleep(HEARTBEATS)
        if shard in cluster.mapped_to(1):
            return results
        # The shard returned before the node had reported its loss. Its reports never changed, and the shard map only follows changes.
        cluster.move_leader()
        settle(cluster)
    raise AssertionError("shard %d was given back %d times and not once mapped" % (shard, TRANSFERS))


@takes(100)
def frozen(stage: Any) -> Seen:
    """If the scheduler is frozen too early, the leader panics. Later it prevents failovers, until a new leader resets it."""
    results: Seen = {}
    cluster = stage.cluster(topology="dynamic", **stage.shared_storage()).start()
    create(cluster, "t0")
    settle(cluster)
    cluster.move_leader()
    cluster.wait_leader()
    leader = cluster.leader_index()
    set_frozen(cluster, True)
    results["panic's exit code"] = cluster.members[leader].exit_code(15)
    results["panic"] = cluster.members[leader].log()
    wait_for("the member back", lambda: cluster.healthy(leader), 20)
    cluster.wait_leader(40)
    settle(cluster, FIRST_PLAN)
    set_frozen(cluster, True)
    cluster.nodes[0].kill()
    # A failover takes about 25 s.
    time.sleep(40)
    results["served while frozen"] = served_by_others(cluster, 0)
    set_frozen(cluster, False)
    results["failover after the thaw"] = seconds_until("failover", lambda: served_by_others(cluster, 0), 40)
    set_frozen(cluster, True)
    cluster.move_leader()
    cluster.wait_leader()
    results["frozen after a leader change"] = cluster.meta("GET", "/debug/clusters/%s/enableSchedule" % NAME).body["data"]
    return results


def spread(cluster: Cluster) -> List[int]:
    return [len(cluster.mapped_to(i)) for i in range(len(cluster.nodes))]


def settled(cluster: Cluster) -> List[List[int]]:
    """Return the number of shards per node if no procedure is running. While a shard moves, no node has it, not even between two moves."""
    counts = spread(cluster)
    return [counts] if quiet(cluster) and sum(counts) == SHARD_TOTAL else []


@takes(60)
def growth(stage: Any) -> Seen:
    """Three nodes with a count of 4; the fourth node; an affinity for a shard that doesn't exist; a fifth node."""
    results: Seen = {}
    cluster = stage.cluster(topology="dynamic", node_count=4, **stage.shared_storage())
    cluster.start_members()
    cluster.start_nodes()
    time.sleep(12)
    results["three of four"] = spread(cluster)
    fourth = cluster.add_node()
    cluster.nodes[fourth].start()
    results["filled after the fourth"] = seconds_until("all Ready", cluster.ready, 40)
    create(cluster, "t0")
    settle(cluster)
    # With four nodes each one has two shards, whatever their addresses.
    rules = "/api/v1/clusters/%s/shardAffinities" % NAME
    assert cluster.meta("POST", rules, [{"shardID": 97, "numAllowedOtherShards": 0}]).body == {"status": "success"}
    results["with an affinity"] = wait_for(
        "a node without shards", lambda: [counts for counts in settled(cluster) if 0 in counts], 60, 0.5
    )[0]
    assert cluster.meta("DELETE", rules, {"shardIDs": [97]}).body == {"status": "success"}
    results["without it"] = wait_for("each its share", lambda: [counts for counts in settled(cluster) if 0 not in counts], 60, 0.5)[0]
    fifth = cluster.add_node()
    cluster.nodes[fifth].start()
    results["the fifth has shards after"] = seconds_until(
        "shards on the fifth", lambda: cluster.ready() and bool(cluster.mapped_to(fifth)), 90
    )
    results["five nodes"] = spread(cluster)
    return results
