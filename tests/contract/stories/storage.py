"""Unreachable object stores and brokers."""

from __future__ import annotations

import time
from typing import Any, Dict

from harness.cluster import UNUSED_ADDRESS, Cluster
from harness.process import wait_for
from harness.web import send_request

from stories.helpers import CREATE, FIRST_TIMESTAMP, INSERT, Results, count, create, write
from stories.markers import duration


def flush(cluster: Cluster, node: int) -> Dict[str, Any]:
    """Flush a node's tables. With a failing object store this takes long, because HoraeDB repeats its requests."""
    reply = send_request("POST", cluster.db(node) + "/debug/flush_memtable", timeout=90)
    assert reply.status == 200, reply
    return dict(reply.body)


@duration(60)
def object_store_away(context: Any) -> Results:
    """The bucket is missing; then the whole store is unreachable when the node starts."""
    results: Results = {}
    cluster = context.cluster(members=1, nodes=1, node_count=1, **context.shared_storage()).start()
    bucket = context.bucket()
    create(cluster, "old")
    write(cluster, ["old"], 2)
    results["flush"] = flush(cluster, 0)
    results["objects"] = len(bucket.objects())
    with bucket.missing():
        create(cluster, "unsafe")
        results["acknowledged without a bucket"] = write(cluster, ["old", "unsafe"], 1, first=5)
        results["flush without a bucket"] = flush(cluster, 0)
    results["flush with the bucket again"] = flush(cluster, 0)
    cluster.nodes[0].restart()
    cluster.wait_ready()
    results["flush after a restart"] = flush(cluster, 0)
    store_settings = cluster.node_config(0)["analytic.storage.object_store"]
    cluster.nodes[0].stop()
    cluster.nodes[0] = cluster.node(0, analytic__storage__object_store=dict(store_settings, endpoint="http://" + UNUSED_ADDRESS))
    cluster.nodes[0].start()
    wait_for("a node that reports ok", lambda: reports_ok(cluster), 20)
    wait_for("shards that hang", lambda: "Opening" in cluster.shards(0).values(), 30)
    wait_for("an open shard", lambda: "Ready" in cluster.shards(0).values(), 30)
    time.sleep(6)
    results["old table"] = cluster.sql(0, "SELECT * FROM old").text
    results["create"] = wait_for("an acknowledged CREATE", lambda: try_create_and_insert(cluster), 90, 0.5)
    cluster.nodes[0].stop()
    cluster.nodes[0] = cluster.node(0)
    cluster.nodes[0].start()
    cluster.wait_ready()
    results["rows in the end"] = count(cluster, ["old", "unsafe"])
    return results


def reports_ok(cluster: Cluster) -> bool:
    try:
        return bool(send_request("GET", cluster.db(0) + "/", timeout=2).body == {"status": "ok"})
    except OSError:
        return False


def try_create_and_insert(cluster: Cluster) -> Any:
    """Create a table and insert a row on an open shard. The fullest shards hang, so a new table is created on an emptier one."""
    if cluster.sql(0, CREATE % "later").status != 200:
        return None
    return cluster.sql(0, INSERT % ("later", FIRST_TIMESTAMP, 1)).body


@duration(25)
def nothing_behind(context: Any) -> Results:
    """An unreachable broker, and an unreachable object store without HoraeMeta."""
    results: Results = {}
    cluster = context.cluster(members=1, nodes=1, node_count=1)
    cluster.start_members()
    brokers = [UNUSED_ADDRESS]
    node = cluster.node(0, supervised=False, analytic__wal={"type": "Kafka", "kafka": {"client": {"boost_brokers": brokers}}})
    started = time.monotonic()
    node.start()
    results["no broker"] = node.exit_code(30), node.log()
    results["without a broker for"] = time.monotonic() - started
    store = dict(context.bucket().settings(), endpoint="http://" + UNUSED_ADDRESS)
    standalone_node = cluster.node(0, supervised=False, cluster_deployment={"mode": "NoMeta"}, analytic__storage__object_store=store)
    started = time.monotonic()
    standalone_node.start()
    results["no store, NoMeta"] = standalone_node.exit_code(30), time.monotonic() - started
    return results
