"""Elections: the first answers of a new leader, and leaders that hang."""

from __future__ import annotations

import base64
import time
from typing import Any, List, Optional

from harness.cluster import Cluster
from harness.process import wait_for
from harness.web import ask

from stories.acts import LEADER_KEY, Seen, seconds_until, stored
from stories.telling import takes

# HoraeMeta's default for the leader key's lease.
LEASE = 10.0


def first_answers(cluster: Cluster, index: int, seconds: float) -> List[Any]:
    """Return the number of clusters in each answer of a member, starting when it first reports itself as leader."""
    wait_for("the new leader names itself", lambda: cluster.named_by(index) == cluster.etcd(index), 15, 0.005)
    counts: List[Any] = []
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        counts.append(len(ask("GET", cluster.api(index) + "/api/v1/clusters", timeout=5).body.get("data") or []))
    return counts


def move(cluster: Cluster, old: int, new: int) -> Any:
    return ask("POST", cluster.api(old) + "/api/v1/etcd/moveLeader", {"memberName": cluster.members[new].name}).body


def answers(cluster: Cluster, index: int) -> bool:
    """Return True if the member returns a cluster within a second."""
    try:
        return bool(ask("GET", cluster.api(index) + "/api/v1/clusters", timeout=1).body.get("data"))
    except OSError:
        return False


@takes(60)
def elections(stage: Any) -> Seen:
    """The first answers of a new leader; then the leader is killed, and its key is deleted."""
    results: Seen = {}
    cluster = stage.cluster(nodes=0)
    cluster.start_members()
    old = cluster.leader_index()
    new = (old + 1) % 3
    results["moved"] = move(cluster, old, new)
    first = first_answers(cluster, new, 1.0)
    results["first answers with an empty list"] = first.count(0)
    results["last answer"] = first[-1]
    wait_for("all know the new leader", lambda: cluster.leader() == cluster.members[new].name, 15)
    cluster.members[new].kill()
    left = [i for i in range(3) if i != new]
    started = time.monotonic()
    wait_for("another leader of etcd", lambda: etcd_leader(cluster, left[0]) in left, 20, 0.1)
    results["etcd's leader after"] = time.monotonic() - started
    key = stored(cluster, LEADER_KEY, left[0])[0]
    results["the key names the dead one"] = cluster.etcd(new).encode() in base64.b64decode(key["value"])
    assert ask("POST", cluster.etcd(left[0]) + "/v3/lease/revoke", {"ID": key["lease"]}).status == 200
    revoked = time.monotonic()
    wait_for("a leader that answers", lambda: all(answers(cluster, i) for i in left), 30, 0.1)
    results["a leader after its key was taken away"] = time.monotonic() - revoked
    return results


def etcd_leader(cluster: Cluster, through: int) -> Optional[int]:
    status = ask("POST", cluster.etcd(through) + "/v3/maintenance/status", {}).body
    listed = ask("POST", cluster.etcd(through) + "/v3/cluster/member/list", {}).body["members"]
    leader = next((member for member in listed if member["ID"] == status.get("leader")), None)
    return [member.name for member in cluster.members].index(leader["name"]) if leader else None


@takes(90)
def hung(stage: Any) -> Seen:
    """A leader that hangs at its election, and one that hangs when it steps down. Only the simulator can do this on request."""
    results: Seen = {"asked for": not stage.binaries.real}
    if stage.binaries.real:
        return results
    cluster = stage.cluster(nodes=0)
    cluster.start_members()
    old = cluster.leader_index()
    hung_member, third = (old + 1) % 3, (old + 2) % 3
    assert ask("PUT", cluster.api(hung_member) + "/debug/simulator/hang_next_election").status == 200
    results["moved"] = move(cluster, old, hung_member)
    wait_for("all name the hung one", lambda: {cluster.named_by(i) for i in range(3)} == {cluster.etcd(hung_member)}, 20)
    results["names itself"] = True
    results["answers"] = [answers(cluster, i) for i in range(3)]
    results["told from its followers"] = cluster.hung() == [cluster.members[hung_member].name]
    results["healthy"] = [cluster.healthy(i) for i in range(3)]
    stacks = ask("GET", cluster.api(hung_member) + "/debug/pprof/goroutine?debug=2").text
    results["stacks"] = [words in stacks for words in ("managerImpl).CreateCluster", "managerImpl).RegisterNode", "sync.(*RWMutex).RLock")]
    results["key gone after"] = seconds_until("its lease has run out", lambda: not stored(cluster, LEADER_KEY), 20)
    results["still nobody answers"] = not any(answers(cluster, i) for i in range(3))
    results["moved away"] = move(cluster, hung_member, third)
    results["others answer after"] = seconds_until("the others answer", lambda: answers(cluster, old) and answers(cluster, third), 20)
    results["goes on naming itself"] = cluster.named_by(hung_member) == cluster.etcd(hung_member) and not answers(cluster, hung_member)
    results.update(ended(cluster, hung_member))
    assert ask("PUT", cluster.api(third) + "/debug/simulator/hang_next_transfer").status == 200
    results["moved from one that hangs"] = move(cluster, third, old)
    time.sleep(LEASE + 2)
    results["nobody leads"] = not any(answers(cluster, i) for i in range(3)) and etcd_leader(cluster, old) == old
    for entry in stored(cluster, LEADER_KEY):
        assert ask("POST", cluster.etcd(old) + "/v3/lease/revoke", {"ID": entry["lease"]}).status == 200
    results["led again after"] = seconds_until("etcd's leader leads", lambda: answers(cluster, old), 20)
    results["the other goes on naming itself"] = cluster.named_by(third) == cluster.etcd(third) and not answers(cluster, third)
    return results


def ended(cluster: Cluster, index: int) -> Seen:
    """Check that SIGTERM doesn't end a hung member and SIGKILL does."""
    process = cluster.members[index].process
    process.terminate()
    time.sleep(3)
    alive = process.poll() is None and cluster.named_by(index) == cluster.etcd(index)
    cluster.members[index].kill()
    cluster.members[index].start()
    wait_for("the hung one back", lambda: cluster.healthy(index) and answers(cluster, index), 30)
    return {"alive after SIGTERM": alive, "well after a new start": True}
