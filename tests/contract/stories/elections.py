"""Elections: the first answers of a new leader, and leaders that hang."""

from __future__ import annotations

import base64
import time
from typing import Any, List, Optional

from harness.cluster import Cluster
from harness.process import wait_for
from harness.web import send_request

from stories.helpers import LEADER_KEY, Results, etcd_entries, revoke_lease, seconds_until
from stories.markers import duration

# HoraeMeta's default for the leader key's lease.
LEADER_LEASE = 10.0


def first_cluster_counts(cluster: Cluster, index: int, seconds: float) -> List[Any]:
    """Return the number of clusters in each answer of a member, starting when it first reports itself as leader."""
    wait_for("the new leader reports itself", lambda: cluster.reported_leader(index) == cluster.etcd(index), 15, 0.005)
    counts: List[Any] = []
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        counts.append(len(send_request("GET", cluster.api(index) + "/api/v1/clusters", timeout=5).body.get("data") or []))
    return counts


def move_leader(cluster: Cluster, old: int, new: int) -> Any:
    return send_request("POST", cluster.api(old) + "/api/v1/etcd/moveLeader", {"memberName": cluster.members[new].name}).body


def serves_clusters(cluster: Cluster, index: int) -> bool:
    """Return True if the member returns a cluster within a second."""
    try:
        return bool(send_request("GET", cluster.api(index) + "/api/v1/clusters", timeout=1).body.get("data"))
    except OSError:
        return False


@duration(60)
def elections(context: Any) -> Results:
    """The first answers of a new leader; then the leader is killed, and its key is deleted."""
    results: Results = {}
    cluster = context.cluster(nodes=0)
    cluster.start_members()
    old = cluster.leader_index()
    new = (old + 1) % 3
    results["moved"] = move_leader(cluster, old, new)
    cluster_counts = first_cluster_counts(cluster, new, 1.0)
    results["first answers with an empty list"] = cluster_counts.count(0)
    results["last answer"] = cluster_counts[-1]
    wait_for("all members report the new leader", lambda: cluster.leader() == cluster.members[new].name, 15)
    cluster.members[new].kill()
    survivors = [i for i in range(3) if i != new]
    wait_for("another leader of etcd", lambda: etcd_leader(cluster, survivors[0]) in survivors, 20, 0.1)
    key = etcd_entries(cluster, LEADER_KEY, survivors[0])[0]
    results["the key names the dead one"] = cluster.etcd(new).encode() in base64.b64decode(key["value"])
    revoke_lease(cluster, key, survivors[0])
    results["a leader after its key was taken away"] = seconds_until("a leader that answers", lambda: all(serves_clusters(cluster, i) for i in survivors), 30)
    return results


def etcd_leader(cluster: Cluster, via: int) -> Optional[int]:
    status = send_request("POST", cluster.etcd(via) + "/v3/maintenance/status", {}).body
    etcd_members = send_request("POST", cluster.etcd(via) + "/v3/cluster/member/list", {}).body["members"]
    leader = next((member for member in etcd_members if member["ID"] == status.get("leader")), None)
    return [member.name for member in cluster.members].index(leader["name"]) if leader else None


@duration(90)
def hung(context: Any) -> Results:
    """A leader that hangs at its election, and one that hangs when it steps down. Only the simulator can do this on request."""
    results: Results = {"simulated": not context.binaries.real}
    if context.binaries.real:
        return results
    cluster = context.cluster(nodes=0)
    cluster.start_members()
    old = cluster.leader_index()
    hung_member, third = (old + 1) % 3, (old + 2) % 3
    assert send_request("PUT", cluster.api(hung_member) + "/debug/simulator/hang_next_election").status == 200
    results["moved"] = move_leader(cluster, old, hung_member)
    wait_for("all members report the hung leader", lambda: {cluster.reported_leader(i) for i in range(3)} == {cluster.etcd(hung_member)}, 20)
    results["reports itself"] = True
    results["answers"] = [serves_clusters(cluster, i) for i in range(3)]
    results["detected as hung"] = cluster.hung_members() == [cluster.members[hung_member].name]
    results["healthy"] = [cluster.is_healthy(i) for i in range(3)]
    stacks = send_request("GET", cluster.api(hung_member) + "/debug/pprof/goroutine?debug=2").text
    results["stacks"] = [frame in stacks for frame in ("managerImpl).CreateCluster", "managerImpl).RegisterNode", "sync.(*RWMutex).RLock")]
    results["key gone after"] = seconds_until("its lease has run out", lambda: not etcd_entries(cluster, LEADER_KEY), 20)
    results["still no member answers"] = not any(serves_clusters(cluster, i) for i in range(3))
    results["moved away"] = move_leader(cluster, hung_member, third)
    results["others answer after"] = seconds_until("the others answer", lambda: serves_clusters(cluster, old) and serves_clusters(cluster, third), 20)
    results["still reports itself"] = cluster.reported_leader(hung_member) == cluster.etcd(hung_member) and not serves_clusters(cluster, hung_member)
    results.update(terminate_then_kill(cluster, hung_member))
    assert send_request("PUT", cluster.api(third) + "/debug/simulator/hang_next_transfer").status == 200
    results["moved from a hanging leader"] = move_leader(cluster, third, old)
    time.sleep(LEADER_LEASE + 2)
    results["no leader"] = not any(serves_clusters(cluster, i) for i in range(3)) and etcd_leader(cluster, old) == old
    for entry in etcd_entries(cluster, LEADER_KEY):
        revoke_lease(cluster, entry, old)
    results["led again after"] = seconds_until("etcd's leader leads", lambda: serves_clusters(cluster, old), 20)
    results["old leader still reports itself"] = cluster.reported_leader(third) == cluster.etcd(third) and not serves_clusters(cluster, third)
    return results


def terminate_then_kill(cluster: Cluster, index: int) -> Results:
    """Check that SIGTERM doesn't end a hung member and SIGKILL does."""
    process = cluster.members[index].process
    process.terminate()
    time.sleep(3)
    alive = process.poll() is None and cluster.reported_leader(index) == cluster.etcd(index)
    cluster.members[index].kill()
    cluster.members[index].start()
    wait_for("the hung member back", lambda: cluster.is_healthy(index) and serves_clusters(cluster, index), 30)
    return {"alive after SIGTERM": alive, "healthy after a restart": True}
