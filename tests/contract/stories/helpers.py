"""Functions shared by the scenarios."""

from __future__ import annotations

import base64
import time
from functools import partial
from typing import Any, Callable, Dict, List, Set, Tuple

from harness.cluster import NAME, Cluster
from harness.process import wait_for
from harness.web import Reply, send_request

# The rows of these scenarios have times in 2022, and by default a table keeps rows for seven days.
CREATE = (
    "CREATE TABLE IF NOT EXISTS %s (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t)) "
    "ENGINE=Analytic WITH (enable_ttl='false')"
)
INSERT = "INSERT INTO %s(t,name,value) VALUES (%d,'h',%d.5)"
FIRST_TIMESTAMP = 1651737067000
# A data node that can't release a shard's lock ends with this message.
PANIC = "Close shard failed, and we have to panic to ensure the data integrity"
# The scheduler runs every 5 s. A leader must have made a plan before it can be frozen.
FIRST_PLAN_SECONDS = 6.0
LEADER_KEY = "/horaedb/members/leader"
# A node sends a heartbeat every 2 s.
HEARTBEAT_WAIT = 3.0

Results = Dict[str, Any]


def create(cluster: Cluster, *tables: str) -> None:
    """Create tables. This also waits until the cluster is stable."""
    for table in tables:
        execute_create(cluster, CREATE % table)


def execute_create(cluster: Cluster, statement: str) -> None:
    """Repeat a CREATE until the table exists. A refused attempt may have created it nevertheless, and the next one then reports this."""

    def try_create() -> bool:
        reply = cluster.sql(0, statement)
        return reply.status == 200 or "table already exists" in reply.text

    wait_for("executed: " + statement, try_create, 40, 0.3)


def create_table_per_shard(cluster: Cluster) -> List[str]:
    """Create as many tables as shards. The emptiest shard gets the next table, so every node has some."""
    tables = ["t%d" % i for i in range(cluster.settings.shard_total)]
    create(cluster, *tables)
    return tables


def write(cluster: Cluster, tables: List[str], rows: int, first: int = 0) -> int:
    """Write rows and return the number of inserts. Fails if one isn't acknowledged."""
    for number in range(first, first + rows):
        for table in tables:
            reply = cluster.sql(number % len(cluster.nodes), INSERT % (table, FIRST_TIMESTAMP + number, number))
            assert reply.body == {"affected_rows": 1}, reply
    return rows * len(tables)


def fill(cluster: Cluster, rows: int) -> Tuple[List[str], int]:
    """Write rows to a new table on every shard, and wait until the cluster is idle. Return the tables and the number of inserts."""
    tables = create_table_per_shard(cluster)
    written = write(cluster, tables, rows)
    wait_idle(cluster)
    return tables, written


def count(cluster: Cluster, tables: List[str], via: int = 0) -> int:
    """Return the number of rows that can be read through a node. Tables that return an error are ignored."""
    return sum(
        len(reply.body["rows"]) for reply in (cluster.sql(via, "SELECT * FROM %s" % table) for table in tables) if reply.status == 200
    )


def count_despite_moves(cluster: Cluster, tables: List[str]) -> int:
    """Return the number of rows, and wait for each table that returns an error. The scheduler may move a shard right after all were Ready."""

    def read(table: str) -> Any:
        reply = cluster.sql(0, "SELECT * FROM %s" % table)
        return reply.status == 200 and reply.body

    return sum(len(wait_for("the rows of " + table, partial(read, table), 15)["rows"]) for table in tables)


def seconds_until(description: str, check: Callable[[], Any], timeout: float) -> float:
    started = time.monotonic()
    wait_for(description, check, timeout)
    return time.monotonic() - started


def wait_recovered(cluster: Cluster, tables: List[str], timeout: float = 60) -> float:
    return seconds_until("all shards Ready and all tables readable", lambda: cluster.is_ready() and are_readable(cluster, tables), timeout)


def are_readable(cluster: Cluster, tables: List[str]) -> bool:
    return all(cluster.sql(0, "SELECT * FROM %s LIMIT 1" % table).status == 200 for table in tables)


def diagnose(cluster: Cluster) -> Any:
    return cluster.meta("GET", "/debug/diagnose/%s/shards" % NAME).body["data"]


def transfer(cluster: Cluster, shard: int, old: str, new: str) -> Reply:
    body = {"clusterName": NAME, "shardID": shard, "OldLeaderNodeName": old, "newLeaderNodeName": new}
    return cluster.meta("POST", "/api/v1/transferLeader", body)


def set_topology_type(cluster: Cluster, topology_type: str) -> None:
    batch = cluster.clusters()[0]["ProcedureExecutingBatchSize"]
    reply = cluster.meta("PUT", "/api/v1/clusters/" + NAME, {"topologyType": topology_type, "procedureExecutingBatchSize": batch})
    assert reply.status == 200, reply


def set_frozen(cluster: Cluster, frozen: bool) -> None:
    reply = cluster.meta("PUT", "/debug/clusters/%s/enableSchedule" % NAME, {"enable": frozen})
    assert reply.body == {"status": "success", "data": frozen}, reply


def is_idle(cluster: Cluster) -> bool:
    """Return True if the cluster is healthy, the leader has received a heartbeat from every node, and no procedure is running."""
    try:
        diagnosis = diagnose(cluster)
        procedures = cluster.meta("GET", "/api/v1/clusters/%s/procedure" % NAME).body["data"]
    except (OSError, KeyError):
        return False
    return cluster.is_ready() and not procedures and not diagnosis["unregisteredShards"] and not diagnosis["unreadyShards"]


def wait_idle(cluster: Cluster, seconds: float = HEARTBEAT_WAIT) -> None:
    """Wait until the cluster has been idle for long enough that every node has reported its current shards: the shard map only follows changes in reports."""
    idle_since = time.monotonic()

    def has_stayed_idle() -> bool:
        nonlocal idle_since
        if not is_idle(cluster):
            idle_since = time.monotonic()
        return time.monotonic() - idle_since > seconds

    wait_for("an idle, healthy cluster", has_stayed_idle, 90, 0.3)


def wait_forgotten(cluster: Cluster, shards: Set[int], timeout: float = 30) -> float:
    """Return the seconds until the shard map contains none of these shards."""
    return seconds_until("shards %s forgotten" % shards, lambda: bool(cluster.clusters()) and not shards & set(cluster.shard_map()), timeout)


def revoke_locks(cluster: Cluster, node: int) -> None:
    """Revoke the leases of the node's shard locks in etcd."""
    for entry in shard_locks(cluster):
        if cluster.node_name(node).encode() in base64.b64decode(entry["value"]):
            revoke_lease(cluster, entry)


def revoke_lease(cluster: Cluster, entry: Dict[str, Any], via: int = 0) -> None:
    assert send_request("POST", cluster.etcd(via) + "/v3/lease/revoke", {"ID": entry["lease"]}).status == 200


def shard_locks(cluster: Cluster) -> List[Dict[str, Any]]:
    return etcd_entries(cluster, "/horaedb/%s/shards/" % NAME, prefix=True)


def lock_ttls(cluster: Cluster) -> List[int]:
    """Return the remaining seconds of the shard locks in etcd."""
    leases = [send_request("POST", cluster.etcd(0) + "/v3/lease/timetolive", {"ID": entry["lease"]}).body for entry in shard_locks(cluster)]
    return [int(lease.get("TTL", 0)) for lease in leases]


def shortest_lock_ttl(cluster: Cluster) -> int:
    return min(lock_ttls(cluster), default=0)


def to_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def etcd_entries(cluster: Cluster, key: str, via: int = 0, prefix: bool = False) -> List[Dict[str, Any]]:
    body = {"key": to_base64(key)}
    if prefix:
        body["range_end"] = to_base64(key[:-1] + chr(ord(key[-1]) + 1))
    return list(send_request("POST", cluster.etcd(via) + "/v3/kv/range", body).body.get("kvs", []))
