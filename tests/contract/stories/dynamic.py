"""Dynamic topology on shared storage: failover, a lost shard map, a frozen scheduler, additional nodes."""

from __future__ import annotations

import time
from typing import Any, List, Set, Tuple

from harness.cluster import NAME, Cluster
from harness.process import wait_for

from stories.helpers import (
    FIRST_PLAN_SECONDS,
    HEARTBEAT_WAIT,
    Results,
    count_despite_moves,
    create,
    diagnose,
    fill,
    is_idle,
    revoke_locks,
    seconds_until,
    set_frozen,
    transfer,
    wait_forgotten,
    wait_idle,
)
from stories.markers import duration

MAX_ATTEMPTS = 4


def has_failed_over(cluster: Cluster, dead_node: int) -> bool:
    """Return True if every shard is mapped to another node and Ready there."""
    return cluster.is_ready() and not cluster.shards_mapped_to(dead_node)


@duration(130)
def failover(context: Any) -> Results:
    results: Results = {}
    cluster = context.cluster(topology="dynamic", **context.shared_storage())
    cluster.start_members()
    cluster.start_nodes()
    results["first start"] = seconds_until("all Ready", cluster.is_ready, 40)
    tables, results["written"] = fill(cluster, 3)
    original_map = cluster.shard_map()
    cluster.nodes[0].restart()
    results["quick restart"] = seconds_until("back", lambda: cluster.is_ready() and cluster.shard_map() == original_map, 30)
    wait_idle(cluster)
    cluster.nodes[2].kill()
    results["failover"] = seconds_until("failover", lambda: has_failed_over(cluster, 2), 70)
    results["read after the failover"] = count_despite_moves(cluster, tables)
    cluster.nodes[2].start()
    results["rebalanced after the return"] = seconds_until("the original shard map", lambda: cluster.is_ready() and cluster.shard_map() == original_map, 60)
    wait_idle(cluster)
    cluster.nodes[1].stop()
    started = time.monotonic()
    revoke_locks(cluster, 1)
    wait_for("failover", lambda: has_failed_over(cluster, 1), 60)
    results["failover with revoked locks"] = time.monotonic() - started
    results["read"] = count_despite_moves(cluster, tables)
    return results


def pause_until_forgotten(cluster: Cluster, node: int) -> Tuple[Set[int], float]:
    """Pause a node until its shards are forgotten. Return the shards, which it still has, and the seconds that this took."""
    for _ in range(MAX_ATTEMPTS):
        node_shards = cluster.shards_mapped_to(node)
        cluster.nodes[node].pause()
        started = time.monotonic()
        wait_forgotten(cluster, node_shards)
        seconds = time.monotonic() - started
        cluster.nodes[node].resume()
        time.sleep(8)
        on_other_nodes = {shard for other in range(len(cluster.nodes)) if other != node for shard in cluster.shards(other)}
        if node_shards <= set(cluster.shards(node)) - on_other_nodes:
            return node_shards, seconds
        # The scheduler ran during the pause: it ordered this node to close a shard, or another one to open it.
        cluster.move_leader()
        wait_idle(cluster)
    raise AssertionError("a shard of the node that hung was moved %d times" % MAX_ATTEMPTS)


@duration(75)
def map_lost(context: Any) -> Results:
    """A node hangs for 14 s. It then runs and reports its shards as Ready, but can't be routed to until the leadership moves."""
    results: Results = {}
    cluster = context.cluster(topology="dynamic", **context.shared_storage()).start()
    tables, results["written"] = fill(cluster, 1)
    node_shards, results["forgotten after"] = pause_until_forgotten(cluster, 1)
    results["node says"] = set(cluster.shards(1).values())
    results["still lost"] = not node_shards & set(cluster.shard_map())
    # On a busy machine, other shards may still be opening.
    wait_for("no unregistered or unready shards", lambda: not any(diagnose(cluster).values()), 20)
    results["diagnose"] = diagnose(cluster)
    cluster.move_leader()
    results["repaired by a leader move"] = seconds_until("the map", lambda: node_shards <= cluster.shards_mapped_to(1), 20)
    results["read"] = count_despite_moves(cluster, tables)
    wait_idle(cluster)
    shard = min(node_shards)
    other = cluster.node_name(0)
    for _ in range(MAX_ATTEMPTS):
        assert transfer(cluster, shard, cluster.node_name(1), other).status == 200
        results["transferred"] = seconds_until("transferred", lambda: cluster.shard_map().get(shard) == other, 15)
        results["reverted"] = seconds_until("reverted", lambda: cluster.shards(1).get(shard) == "Ready", 30)
        time.sleep(HEARTBEAT_WAIT)
        if shard in cluster.shards_mapped_to(1):
            return results
        # The shard returned before the node had reported its loss. Its reports never changed, and the shard map only follows changes.
        cluster.move_leader()
        wait_idle(cluster)
    raise AssertionError("shard %d was given back %d times and not once mapped" % (shard, MAX_ATTEMPTS))


@duration(100)
def frozen(context: Any) -> Results:
    """If the scheduler is frozen too early, the leader panics. Later it prevents failovers, until a new leader resets it."""
    results: Results = {}
    cluster = context.cluster(topology="dynamic", **context.shared_storage()).start()
    create(cluster, "t0")
    wait_idle(cluster)
    cluster.move_leader()
    cluster.wait_leader()
    leader = cluster.leader_index()
    set_frozen(cluster, True)
    results["panic's exit code"] = cluster.members[leader].exit_code(15)
    results["panic"] = cluster.members[leader].log()
    wait_for("the member back", lambda: cluster.is_healthy(leader), 20)
    cluster.wait_leader(40)
    wait_idle(cluster, FIRST_PLAN_SECONDS)
    set_frozen(cluster, True)
    cluster.nodes[0].kill()
    # A failover takes about 25 s.
    time.sleep(40)
    results["served while frozen"] = has_failed_over(cluster, 0)
    set_frozen(cluster, False)
    results["failover after the thaw"] = seconds_until("failover", lambda: has_failed_over(cluster, 0), 40)
    set_frozen(cluster, True)
    cluster.move_leader()
    cluster.wait_leader()
    results["frozen after a leader change"] = cluster.meta("GET", "/debug/clusters/%s/enableSchedule" % NAME).body["data"]
    return results


def idle_shard_counts(cluster: Cluster) -> List[List[int]]:
    """Return the number of shards per node if no procedure is running. While a shard moves, no node has it, not even between two moves."""
    counts = cluster.shard_counts()
    return [counts] if is_idle(cluster) and sum(counts) == cluster.settings.shard_total else []


@duration(60)
def growth(context: Any) -> Results:
    """Three nodes with a count of 4; the fourth node; an affinity for a shard that doesn't exist; a fifth node."""
    results: Results = {}
    cluster = context.cluster(topology="dynamic", node_count=4, **context.shared_storage())
    cluster.start_members()
    cluster.start_nodes()
    time.sleep(12)
    results["three of four"] = cluster.shard_counts()
    fourth = cluster.add_node()
    cluster.nodes[fourth].start()
    results["filled after the fourth"] = seconds_until("all Ready", cluster.is_ready, 40)
    create(cluster, "t0")
    wait_idle(cluster)
    # With four nodes each one has two shards, whatever their addresses.
    affinities_path = "/api/v1/clusters/%s/shardAffinities" % NAME
    assert cluster.meta("POST", affinities_path, [{"shardID": 97, "numAllowedOtherShards": 0}]).body == {"status": "success"}
    results["with an affinity"] = wait_for(
        "a node without shards", lambda: [counts for counts in idle_shard_counts(cluster) if 0 in counts], 60, 0.5
    )[0]
    assert cluster.meta("DELETE", affinities_path, {"shardIDs": [97]}).body == {"status": "success"}
    results["without it"] = wait_for("shards on every node", lambda: [counts for counts in idle_shard_counts(cluster) if 0 not in counts], 60, 0.5)[0]
    fifth = cluster.add_node()
    cluster.nodes[fifth].start()
    results["the fifth has shards after"] = seconds_until(
        "shards on the fifth", lambda: cluster.is_ready() and bool(cluster.shards_mapped_to(fifth)), 90
    )
    results["five nodes"] = cluster.shard_counts()
    return results
