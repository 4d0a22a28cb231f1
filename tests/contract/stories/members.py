"""HoraeMeta's members: simultaneous start, moved, stopped and killed leaders, quorum, and replacement."""

from __future__ import annotations

import shutil
import threading
import time
from typing import Any, List

from harness.cluster import UNUSED_ADDRESS, Cluster
from harness.process import wait_for
from harness.web import send_request, status_of

from stories.helpers import (
    PANIC,
    Results,
    count,
    create_table_per_shard,
    fill,
    seconds_until,
    shortest_lock_ttl,
    wait_idle,
    wait_recovered,
    write,
)
from stories.markers import duration

QUERY_PAUSE = 0.1


class Reader(threading.Thread):
    """Reads one table repeatedly through one node and counts the failures."""

    def __init__(self, cluster: Cluster, table: str) -> None:
        super().__init__(daemon=True)
        self._cluster, self._table = cluster, table
        self._done = threading.Event()
        self.queries = 0
        self.failures = 0

    def run(self) -> None:
        while not self._done.wait(QUERY_PAUSE):
            self.queries += 1
            try:
                self.failures += self._cluster.sql(0, "SELECT * FROM %s LIMIT 1" % self._table, timeout=5).status != 200
            except OSError:
                self.failures += 1

    def __enter__(self) -> Reader:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._done.set()
        self.join(10)


def seconds_until_new_leader(cluster: Cluster, old: int) -> float:
    def has_new_leader() -> bool:
        return cluster.leader() not in (None, cluster.members[old].name) and bool(cluster.clusters())

    return seconds_until("a new leader", has_new_leader, 40)


@duration(100)
def leaders(context: Any) -> Results:
    results: Results = {}
    cluster = context.cluster()
    started = time.monotonic()
    cluster.start_members()
    results["ready together in"] = time.monotonic() - started
    cluster.start_nodes()
    cluster.wait_ready()
    tables, results["written"] = fill(cluster, 2)
    original_map = cluster.shard_map()
    remote_table = next(table for table in tables if table not in cluster.tables_on(0))
    with Reader(cluster, remote_table) as reader:
        cluster.move_leader()
        time.sleep(2)
    results["failed while the leader moved"] = reader.failures
    follower = next(i for i in range(3) if i != cluster.leader_index() and cluster.proxy.backend != cluster.backend(i))
    with Reader(cluster, remote_table) as reader:
        results["follower's exit code"] = cluster.members[follower].stop()
        time.sleep(4)
        cluster.members[follower].start()
        wait_for("the follower back", lambda: cluster.is_healthy(follower), 20)
    results["failed without a follower"], results["asked without a follower"] = reader.failures, reader.queries
    wait_idle(cluster)
    old = cluster.leader_index()
    cluster.members[old].stop()
    results["new leader after a stop"] = seconds_until_new_leader(cluster, old)
    cluster.members[old].start()
    wait_for("the old leader back", lambda: cluster.is_healthy(old), 20)
    wait_idle(cluster)
    old = cluster.leader_index()
    cluster.members[old].kill()
    results["etcd survives its daemon"] = status_of(cluster.etcd(old) + "/health") != 0
    results["new leader after SIGKILL"] = seconds_until_new_leader(cluster, old)
    cluster.members[old].start()
    wait_for("the killed leader back", lambda: cluster.is_healthy(old), 20)
    wait_idle(cluster)
    results["same map"] = cluster.shard_map() == original_map
    results["read"] = count(cluster, tables)
    return results


@duration(45)
def quorum(context: Any) -> Results:
    """Two of three members are stopped, then all of them for longer than a node's expiry time."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, results["written"] = fill(cluster, 1)
    original_map = cluster.shard_map()
    for index in (1, 2):
        cluster.members[index].kill()
    wait_for("etcd without quorum", lambda: status_of(cluster.etcd(0) + "/health", timeout=6) == 503, 30)
    results["etcd health"] = send_request("GET", cluster.etcd(0) + "/health").body
    results["meta health"] = send_request("GET", cluster.api(0) + "/api/v1/health").body
    cluster.members[0].stop()
    time.sleep(15)
    for member in cluster.members:
        member.start()
    cluster.wait_members_healthy(40)
    cluster.wait_leader()
    wait_idle(cluster)
    results["same map"] = cluster.shard_map() == original_map
    results["ended for another reason"] = [node.name for node in cluster.nodes if node.restarts and PANIC not in node.log()]
    results["read"] = count(cluster, tables)
    return results


@duration(75)
def late_renewals(context: Any) -> Results:
    """Every follower is restarted once, which interrupts the renewal of shard locks. The data node is restarted just before the late renewal."""
    results: Results = {}
    cluster = context.cluster(nodes=1, node_count=1).start()
    tables = create_table_per_shard(cluster)
    results["written"] = write(cluster, tables, 1)
    # The first renewal of a new lock is late too.
    wait_for("all locks renewed", lambda: shortest_lock_ttl(cluster) < 10, 40, 0.3)
    wait_for("all locks renewed", lambda: shortest_lock_ttl(cluster) > 18, 20, 0.3)
    # Renewals follow after a third of 30 s. etcd reports whole seconds, and a busy machine is late.
    results["renewed in time while all is well"] = _lowest_lock_ttl(cluster, 12) >= 17
    for index in (index for index in range(3) if index != cluster.leader_index()):
        cluster.members[index].restart()
        wait_for("the follower back", lambda: cluster.is_healthy(index), 20)  # noqa: B023
    results["late after"] = seconds_until("a late renewal", lambda: shortest_lock_ttl(cluster) <= 9, 40)
    cluster.nodes[0].restart()
    results["back after"] = wait_recovered(cluster, tables, 90)
    return dict(results, log=cluster.nodes[0].log(), restarts=cluster.nodes[0].restarts, read=count(cluster, tables))


def _lowest_lock_ttl(cluster: Cluster, seconds: float) -> int:
    lowest, deadline = shortest_lock_ttl(cluster), time.monotonic() + seconds
    while time.monotonic() < deadline:
        lowest = min(lowest, shortest_lock_ttl(cluster))
        time.sleep(0.3)
    return lowest


@duration(20)
def alone(context: Any) -> Results:
    """One of three members is started alone, with a short timeout."""
    cluster = context.cluster(nodes=0, start_timeout_ms=4000)
    started = time.monotonic()
    cluster.members[0].start()
    code = cluster.members[0].exit_code(20)
    return {"exit code": code, "after": time.monotonic() - started, "log": cluster.members[0].log()}


def list_members(cluster: Cluster) -> List[Any]:
    return list(send_request("GET", cluster.api(0) + "/api/v1/etcd/member").body["data"]["members"])


@duration(40)
def replacement(context: Any) -> Results:
    """A member has lost its disk and can't simply start again. It is removed, added as a learner and promoted."""
    results: Results = {}
    cluster = context.cluster(nodes=0)
    cluster.start_members()
    if cluster.leader_index() == 2:
        cluster.move_leader()
    cluster.members[2].stop()
    shutil.rmtree(cluster.meta_data(2))
    cluster.members[2].start()
    results["wiped exit code"] = cluster.members[2].exit_code(30)
    cluster.members[2].stop()
    results["wiped log"] = cluster.members[2].log()
    shutil.rmtree(cluster.meta_data(2))
    removed = send_request("DELETE", cluster.api(0) + "/api/v1/etcd/member", {"memberName": "m3"})
    results["removed"] = removed.body
    wait_for("etcd to take a learner", lambda: try_add_learner(cluster), 20, 0.5)
    cluster.members[2] = cluster.member(2, state="existing")
    cluster.members[2].start()
    wait_for("the learner in the list", lambda: any(m.get("name") == "m3" for m in list_members(cluster)), 20)
    wait_for("the learner's own API", lambda: status_of(cluster.api(2) + "/api/v1/health") == 200, 20)
    results["learner says"] = send_request("GET", cluster.api(2) + "/api/v1/health").body
    promotion = wait_for("promoted", lambda: try_promote(cluster), 30, 0.5)
    results["promoted"] = promotion
    wait_for("three healthy members", lambda: all(cluster.is_healthy(i) for i in range(3)) and cluster.leader(), 30)
    results["voting members"] = [m["name"] for m in list_members(cluster) if not m.get("isLearner")]
    results["voter added"] = add_and_remove_voter(cluster)
    return results


def try_add_learner(cluster: Cluster) -> bool:
    """Add a learner. etcd refuses this for some seconds after a member was removed."""
    body = {"peerURLs": [cluster.peer(2)], "isLearner": True}
    return send_request("POST", cluster.etcd(0) + "/v3/cluster/member/add", body).status == 200


def try_promote(cluster: Cluster) -> Any:
    reply = send_request("POST", cluster.api(0) + "/api/v1/etcd/promoteLearner", {"learnerName": "m3"})
    return reply.body if reply.status == 200 else None


def unnamed_members(cluster: Cluster) -> List[Any]:
    """Return the members that have never started."""
    return [member for member in list_members(cluster) if not member.get("name")]


def remove_by_id(cluster: Cluster, member: Any) -> int:
    return send_request("POST", cluster.etcd(0) + "/v3/cluster/member/remove", {"ID": str(member["ID"])}).status


def try_add_voter(cluster: Cluster, refusals: List[str]) -> Any:
    """Add a voting member. etcd refuses this for some seconds after the last change.
    On a slow machine it may have added the member although the answer came too late.
    """
    reply = send_request("PUT", cluster.api(0) + "/api/v1/etcd/member", {"memberAddrs": ["http://" + UNUSED_ADDRESS]})
    if reply.status == 200:
        return reply
    refusals.append(reply.text)
    for member in unnamed_members(cluster):
        remove_by_id(cluster, member)
    return None


def add_and_remove_voter(cluster: Cluster) -> Results:
    """Add a voting member with PUT. Until it starts it has no name, so it can't be removed by name."""
    refusals: List[str] = []
    try:
        added = wait_for("etcd to take another member", lambda: try_add_voter(cluster, refusals), 20, 0.5)
    except AssertionError as error:
        raise AssertionError("%s; the errors were %s" % (error, sorted(set(refusals)))) from error
    unnamed = unnamed_members(cluster)
    by_name = send_request("DELETE", cluster.api(0) + "/api/v1/etcd/member", {"memberName": "m4"})
    by_id = remove_by_id(cluster, unnamed[0])
    return {"status": added.status, "nameless": unnamed, "by name": by_name, "by id": by_id, "left": len(list_members(cluster))}
