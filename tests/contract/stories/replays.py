"""The captured requests, sent in their order. Some need a certain state of the cluster."""

from __future__ import annotations

import dataclasses
import itertools
import json
import re
import time
from typing import Any, Callable, Dict, List, Tuple

from harness.captures import Capture, load, send
from harness.cluster import UNUSED_ADDRESS, Cluster
from harness.process import wait_for
from harness.web import Reply

from stories.helpers import FIRST_PLAN_SECONDS, FIRST_TIMESTAMP, INSERT, create, set_frozen, wait_idle
from stories.markers import duration

TABLES = ("demo", "t_a", "t_b", "t_c", "t_d", "t_e")
TRANSIENT_TIMEOUT = 20.0

Replies = Dict[str, Reply]


def nodes_by_address(cluster: Cluster, net: str) -> Dict[str, str]:
    return {"%s.%d:8831" % (net, 31 + i): cluster.node_name(i) for i in range(len(cluster.nodes))}


@duration(25)
def replay_static(context: Any) -> Replies:
    cluster = context.cluster().start()
    create(cluster, *TABLES)
    for table in TABLES:
        assert cluster.sql(0, INSERT % (table, FIRST_TIMESTAMP, 100)).status == 200
    db = cluster.owner_of("demo")
    remote_table = next(t for t in TABLES if t not in cluster.tables_on(db))
    replace = dict(nodes_by_address(cluster, "172.30.0"), t_e=remote_table)
    replies = {c.id: send(cluster, c, replace, db) for c in [*load("meta"), *load("db")]}
    return {case: dataclasses.replace(reply, text=reply.text.replace('"%s"' % remote_table, '"t_e"')) for case, reply in replies.items()}


def wait_for_first_plan(cluster: Cluster) -> None:
    wait_idle(cluster, FIRST_PLAN_SECONDS)


def wait_for_crash_and_recovery(cluster: Cluster) -> None:
    """Wait until the leader is back. The captured request makes it panic."""
    wait_for("a crash", lambda: any(member.exit_codes for member in cluster.members), 15)
    cluster.wait_members_healthy(30)
    cluster.wait_leader()
    wait_for_first_plan(cluster)


def lose_the_map(cluster: Cluster) -> None:
    assert cluster.proxy is not None
    cluster.proxy.unreachable = True
    wait_for("an empty map", lambda: cluster.clusters() and cluster.shard_map() == {}, 30)
    cluster.proxy.unreachable = False
    # Heartbeats arrive again, with the same contents as before.
    time.sleep(5)


def freeze(cluster: Cluster) -> None:
    wait_for_first_plan(cluster)
    set_frozen(cluster, True)


def unfreeze(cluster: Cluster) -> None:
    set_frozen(cluster, False)
    wait_idle(cluster)


def freeze_and_change_leader(cluster: Cluster) -> None:
    """The first move restores the shard that the previous request removed from the shard map."""
    cluster.move_leader()
    freeze(cluster)
    cluster.move_leader()
    cluster.wait_leader()


def restart_node_with_a_table(cluster: Cluster) -> int:
    """Return the node's index. A real shard without tables opens too fast to be seen in Opening."""
    wait_idle(cluster)
    index = cluster.owner_of("t0")
    cluster.nodes[index].restart()
    return index


Prepare = Callable[[Cluster], Any]
PREPARATIONS: Dict[str, Prepare] = {
    "put enableSchedule true right after a leader change": lambda cluster: (wait_idle(cluster), cluster.move_leader(), cluster.wait_leader()),
    "get enableSchedule": wait_for_crash_and_recovery,
    "procedures, none": wait_idle,
    "transfer leader, not frozen": wait_idle,
    "transfer leader, frozen": freeze,
    "transfer leader, wrong old leader": unfreeze,
    "diagnose, all well": wait_idle,
    "node shards, all well": wait_idle,
    "diagnose, a node just came back and its shards are not open yet": lambda cluster: cluster.nodes[0].restart(),
    "node shards, three shards have no node": lambda cluster: (wait_idle(cluster), cluster.nodes[0].restart()),
    "drop node shards in a dynamic cluster": wait_idle,
    "get enableSchedule after a leader change": freeze_and_change_leader,
    "node shards, mapping lost while all nodes serve": lambda cluster: (wait_idle(cluster), lose_the_map(cluster)),
}
# States that last only seconds: the request is repeated until the reply matches. A busy machine may miss the state, so it can be created again.
ATTEMPTS = 3
TRANSIENT_CASES = (
    "diagnose, a node just came back and its shards are not open yet",
    "node shards, three shards have no node",
    "db shards, opening",
)
UNOPENABLE = (
    "diagnose, shards that cannot be opened",
    "db shards, one that cannot be opened",
    "select from a table of a shard that cannot",
)


def split_dynamic() -> Tuple[List[Capture], List[Capture]]:
    """Return the captures of a healthy dynamic cluster, and those of one with local storage."""
    captures = load("dynamic")
    local = [c for c in captures if c.case.startswith(UNOPENABLE)]
    return [c for c in captures if c not in local], local


def send_until_match(cluster: Cluster, capture: Capture, replace: Dict[str, str], retry_seconds: float, db: int = 0) -> Reply:
    """Return the first reply that matches, or the last one."""
    deadline = time.monotonic() + retry_seconds
    while True:
        try:
            reply = send(cluster, capture, replace, db)
            if capture.case == "db shards, opening":
                reply = only_opening(reply)
            if not capture.differences_from(reply) and not is_map_complete(cluster, capture, reply):
                return reply
        except OSError:
            # A node that is restarting.
            if time.monotonic() > deadline:
                raise
            continue
        if time.monotonic() > deadline:
            return reply
        time.sleep(0.02)


def only_opening(reply: Reply) -> Reply:
    """Remove the node's other shards, which are Ready. The captured node had none."""
    return dataclasses.replace(reply, text=json.dumps([shard for shard in reply.body if shard["status"] == "Opening"]))


def is_map_complete(cluster: Cluster, capture: Capture, reply: Reply) -> bool:
    """Return True for a complete shard map, which has the same structure as one with gaps."""
    return (
        capture.case == "node shards, three shards have no node" and len(reply.body["data"]["NodeShards"]) == cluster.settings.shard_total
    )


@duration(150)
def replay_dynamic(context: Any) -> Replies:
    cluster = context.cluster(topology="dynamic", **context.shared_storage()).start()
    create(cluster, "t0", "t1", "t2")
    replies: Replies = {}
    for capture in split_dynamic()[0]:
        for _ in range(ATTEMPTS if capture.case in TRANSIENT_CASES else 1):
            reply = prepare_and_send(cluster, capture)
            if not capture.differences_from(reply):
                break
        replies[capture.id] = reply
    return replies


def prepare_and_send(cluster: Cluster, capture: Capture) -> Reply:
    PREPARATIONS.get(capture.case, lambda _: None)(cluster)
    replace = {"172.29.0.39:8831": UNUSED_ADDRESS, "dm3": follower(cluster)}
    if capture.case.startswith("transfer leader"):
        replace.update(owner_and_other(cluster, shard=1))
    if capture.case.startswith("select through another node"):
        replace["t0"] = next(t for t in ("t0", "t1", "t2") if t not in cluster.tables_on(0))
    db = restart_node_with_a_table(cluster) if capture.case == "db shards, opening" else 0
    reply = send_until_match(cluster, capture, replace, TRANSIENT_TIMEOUT if capture.case in TRANSIENT_CASES else 0, db)
    return with_captured_table_name(reply, replace["t0"]) if "t0" in replace else reply


def with_captured_table_name(reply: Reply, requested_table: str) -> Reply:
    """Replace the table's name with the captured one, because the tables of a node are random.
    If the answer names another table than the request, it must not match.
    """
    text = re.sub(r"table:(t\d)", lambda match: "table:t0" if match.group(1) == requested_table else "table:not-requested", reply.text)
    return Reply(reply.status, reply.content_type, text)


def follower(cluster: Cluster) -> str:
    leader = cluster.leader_index()
    return cluster.members[(leader + 1) % len(cluster.members)].name


def owner_and_other(cluster: Cluster, shard: int) -> Dict[str, str]:
    shard_map = cluster.shard_map()
    other = next(cluster.node_name(i) for i in range(len(cluster.nodes)) if cluster.node_name(i) != shard_map.get(shard))
    return {"172.29.0.31:8831": shard_map.get(shard, ""), "172.29.0.32:8831": other}


@duration(60)
def replay_unopenable(context: Any) -> Replies:
    """Dynamic topology on local disks with one of three nodes killed: its shards move to nodes without their data."""
    cluster = context.cluster(topology="dynamic").start()
    create(cluster, *("n%d" % i for i in range(8)))
    lost_tables = cluster.tables_on(2)
    cluster.nodes[2].kill()
    diagnose, shards, select = split_dynamic()[1]
    replies = {diagnose.id: send_until_match(cluster, diagnose, {}, 60)}
    stuck_node = wait_for("shards that hang", lambda: [i for i in (0, 1) if "Opening" in cluster.shards(i).values()], 30)[0]
    replies[shards.id] = only_opening(send(cluster, shards, {}, stuck_node))
    targets = itertools.cycle([(table, node) for table in lost_tables for node in (0, 1)])
    deadline = time.monotonic() + TRANSIENT_TIMEOUT
    while True:
        table, node = next(targets)
        reply = send(cluster, select, {"n0": table}, node)
        replies[select.id] = dataclasses.replace(reply, text=reply.text.replace(table, "n0"))
        if time.monotonic() > deadline or "status:Recovering" in reply.text:
            return replies
        time.sleep(0.1)
