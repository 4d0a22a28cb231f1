"""HoraeMeta's members: simultaneous start, moved, stopped and killed leaders, quorum, and replacement."""

from __future__ import annotations

import shutil
import threading
import time
from typing import Any, List

from harness.cluster import NOBODY, Cluster
from harness.process import wait_for
from harness.web import ask, status_of

from stories.acts import PANIC, Seen, count, least_lock, seconds_until, settle, table_per_shard, wait_whole, write
from stories.telling import takes

QUERY_PAUSE = 0.1


class Reader(threading.Thread):
    """Reads one table repeatedly through one node and counts the failures."""

    def __init__(self, cluster: Cluster, table: str) -> None:
        super().__init__(daemon=True)
        self._cluster, self._table = cluster, table
        self._done = threading.Event()
        self.asked = 0
        self.failed = 0

    def run(self) -> None:
        while not self._done.wait(QUERY_PAUSE):
            self.asked += 1
            try:
                self.failed += self._cluster.sql(0, "SELECT * FROM %s LIMIT 1" % self._table, timeout=5).status != 200
            except OSError:
                self.failed += 1

    def __enter__(self) -> Reader:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._done.set()
        self.join(10)


def new_leader_after(cluster: Cluster, old: int) -> float:
    def found() -> bool:
        return cluster.leader() not in (None, cluster.members[old].name) and bool(cluster.clusters())

    return seconds_until("a new leader", found, 40)


@takes(100)
def leaders(stage: Any) -> Seen:
    results: Seen = {}
    cluster = stage.cluster()
    started = time.monotonic()
    cluster.start_members()
    results["ready together in"] = time.monotonic() - started
    cluster.start_nodes()
    cluster.wait_ready()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 2)
    settle(cluster)
    before = cluster.view()
    elsewhere = next(table for table in tables if table not in cluster.tables_on(0))
    with Reader(cluster, elsewhere) as reader:
        cluster.move_leader()
        time.sleep(2)
    results["failed while the leader moved"] = reader.failed
    follower = next(i for i in range(3) if i != cluster.leader_index() and cluster.proxy.backend != cluster.backend(i))
    with Reader(cluster, elsewhere) as reader:
        results["follower's exit code"] = cluster.members[follower].stop()
        time.sleep(4)
        cluster.members[follower].start()
        wait_for("the follower back", lambda: cluster.healthy(follower), 20)
    results["failed without a follower"], results["asked without a follower"] = reader.failed, reader.asked
    settle(cluster)
    old = cluster.leader_index()
    cluster.members[old].stop()
    results["new leader after a stop"] = new_leader_after(cluster, old)
    cluster.members[old].start()
    wait_for("the old leader back", lambda: cluster.healthy(old), 20)
    settle(cluster)
    old = cluster.leader_index()
    cluster.members[old].kill()
    results["etcd survives its daemon"] = status_of(cluster.etcd(old) + "/health") != 0
    results["new leader after SIGKILL"] = new_leader_after(cluster, old)
    cluster.members[old].start()
    wait_for("the killed leader back", lambda: cluster.healthy(old), 20)
    settle(cluster)
    results["same map"] = cluster.view() == before
    results["read"] = count(cluster, tables)
    return results


@takes(45)
def quorum(stage: Any) -> Seen:
    """Two of three members are stopped, then all of them for longer than a node's expiry time."""
    results: Seen = {}
    cluster = stage.cluster().start()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 1)
    settle(cluster)
    before = cluster.view()
    for index in (1, 2):
        cluster.members[index].kill()
    wait_for("etcd without quorum", lambda: status_of(cluster.etcd(0) + "/health", timeout=6) == 503, 30)
    results["etcd health"] = ask("GET", cluster.etcd(0) + "/health").body
    results["meta health"] = ask("GET", cluster.api(0) + "/api/v1/health").body
    cluster.members[0].stop()
    time.sleep(15)
    for member in cluster.members:
        member.start()
    wait_for("members healthy", lambda: all(cluster.healthy(i) for i in range(3)), 40)
    cluster.wait_leader()
    settle(cluster)
    results["same map"] = cluster.view() == before
    results["ended for another reason"] = [node.name for node in cluster.nodes if node.restarts and PANIC not in node.log()]
    results["read"] = count(cluster, tables)
    return results


@takes(75)
def late_renewals(stage: Any) -> Seen:
    """Every follower is restarted once, which interrupts the renewal of shard locks. The data node is restarted just before the late renewal."""
    results: Seen = {}
    cluster = stage.cluster(nodes=1, node_count=1).start()
    tables = table_per_shard(cluster)
    results["written"] = write(cluster, tables, 1)
    # The first renewal of a new lock is late too.
    wait_for("all locks renewed", lambda: least_lock(cluster) < 10, 40, 0.3)
    wait_for("all locks renewed", lambda: least_lock(cluster) > 18, 20, 0.3)
    # Renewals follow after a third of 30 s. etcd reports whole seconds, and a busy machine is late.
    results["renewed in time while all is well"] = _lowest(cluster, 12) >= 17
    for index in (index for index in range(3) if index != cluster.leader_index()):
        cluster.members[index].stop()
        cluster.members[index].start()
        wait_for("the follower back", lambda: cluster.healthy(index), 20)  # noqa: B023
    results["late after"] = seconds_until("a late renewal", lambda: least_lock(cluster) <= 9, 40)
    cluster.nodes[0].stop()
    cluster.nodes[0].start()
    results["back after"] = wait_whole(cluster, tables, 90)
    return dict(results, log=cluster.nodes[0].log(), restarts=cluster.nodes[0].restarts, read=count(cluster, tables))


def _lowest(cluster: Cluster, seconds: float) -> int:
    lowest, end = least_lock(cluster), time.monotonic() + seconds
    while time.monotonic() < end:
        lowest = min(lowest, least_lock(cluster))
        time.sleep(0.3)
    return lowest


@takes(20)
def alone(stage: Any) -> Seen:
    """One of three members is started alone, with a short timeout."""
    cluster = stage.cluster(nodes=0, start_timeout_ms=4000)
    started = time.monotonic()
    cluster.members[0].start()
    code = cluster.members[0].exit_code(20)
    return {"exit code": code, "after": time.monotonic() - started, "log": cluster.members[0].log()}


def members_of(cluster: Cluster) -> List[Any]:
    return list(ask("GET", cluster.api(0) + "/api/v1/etcd/member").body["data"]["members"])


@takes(40)
def replacement(stage: Any) -> Seen:
    """A member has lost its disk and can't simply start again. It is removed, added as a learner and promoted."""
    results: Seen = {}
    cluster = stage.cluster(nodes=0)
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
    removed = ask("DELETE", cluster.api(0) + "/api/v1/etcd/member", {"memberName": "m3"})
    results["removed"] = removed.body
    wait_for("etcd to take a learner", lambda: learner_added(cluster), 20, 0.5)
    cluster.members[2] = cluster.member(2, state="existing")
    cluster.members[2].start()
    wait_for("the learner in the list", lambda: any(m.get("name") == "m3" for m in members_of(cluster)), 20)
    wait_for("the learner's own API", lambda: status_of(cluster.api(2) + "/api/v1/health") == 200, 20)
    results["learner says"] = ask("GET", cluster.api(2) + "/api/v1/health").body
    promote = wait_for("promoted", lambda: promoted(cluster), 30, 0.5)
    results["promoted"] = promote
    wait_for("three healthy members", lambda: all(cluster.healthy(i) for i in range(3)) and cluster.leader(), 30)
    results["voting members"] = [m["name"] for m in members_of(cluster) if not m.get("isLearner")]
    results["voter added"] = add_voter_and_take_it_back(cluster)
    return results


def learner_added(cluster: Cluster) -> bool:
    """Add a learner. etcd refuses this for some seconds after a member was removed."""
    body = {"peerURLs": [cluster.peer(2)], "isLearner": True}
    return ask("POST", cluster.etcd(0) + "/v3/cluster/member/add", body).status == 200


def promoted(cluster: Cluster) -> Any:
    reply = ask("POST", cluster.api(0) + "/api/v1/etcd/promoteLearner", {"learnerName": "m3"})
    return reply.body if reply.status == 200 else None


def nameless(cluster: Cluster) -> List[Any]:
    """Return the members that have never started."""
    return [member for member in members_of(cluster) if not member.get("name")]


def removed_by_id(cluster: Cluster, member: Any) -> int:
    return ask("POST", cluster.etcd(0) + "/v3/cluster/member/remove", {"ID": str(member["ID"])}).status


def added_voter(cluster: Cluster, refusals: List[str]) -> Any:
    """Add a voting member. etcd refuses this for some seconds after the last change.
    On a slow machine it may have added the member although the answer came too late.
    """
    reply = ask("PUT", cluster.api(0) + "/api/v1/etcd/member", {"memberAddrs": ["http://" + NOBODY]})
    if reply.status == 200:
        return reply
    refusals.append(reply.text)
    for member in nameless(cluster):
        removed_by_id(cluster, member)
    return None


def add_voter_and_take_it_back(cluster: Cluster) -> Seen:
    """Add a voting member with PUT. Until it starts it has no name, so it can't be removed by name."""
    refusals: List[str] = []
    try:
        added = wait_for("etcd to take another member", lambda: added_voter(cluster, refusals), 20, 0.5)
    except AssertionError as error:
        raise AssertionError("%s; it said %s" % (error, sorted(set(refusals)))) from error
    unnamed = nameless(cluster)
    by_name = ask("DELETE", cluster.api(0) + "/api/v1/etcd/member", {"memberName": "m4"})
    by_id = removed_by_id(cluster, unnamed[0])
    return {"status": added.status, "nameless": unnamed, "by name": by_name, "by id": by_id, "left": len(members_of(cluster))}
