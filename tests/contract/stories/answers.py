"""Answers and logs of the real daemons that the captures don't contain."""

from __future__ import annotations

import base64
import re
import shutil
import socket
import subprocess
import sys
import threading
import time
from datetime import datetime
from typing import Any, Dict, List, Optional

from harness.cluster import HTTP, NAME, Cluster
from harness.process import Daemon, wait_for
from harness.web import Reply, send_request

from stories.helpers import HEARTBEAT_WAIT, LEADER_KEY, Results, etcd_entries, execute_create, seconds_until, shard_locks, to_base64
from stories.markers import duration
from stories.starts import SECRET, ConfigRunner, run_process

COLUMNS = "(name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t))"
CREATE = "CREATE TABLE %s%s " + COLUMNS + " ENGINE=Analytic%s"
NO_TTL = " WITH (enable_ttl='false')"
DAY_MS = 86400000
# Sends a request from a test host, without a proxy.
REQUEST_SCRIPT = """
import sys, urllib.error, urllib.request
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
try:
    answer = opener.open(urllib.request.Request(sys.argv[1], sys.argv[2].encode()), timeout=10)
except urllib.error.HTTPError as refusal:
    answer = refusal
print(answer.status)
print(answer.read().decode())
"""
SHORTEST_TTL = 15
LEASE_EXPIRY_MESSAGE = "The lease is about to expire, and trigger the on_lock_expire callback"


def now_ms() -> int:
    return int(time.time() * 1000)


def create_sql(table: str, if_not_exists: bool = True, options: str = "") -> str:
    return CREATE % ("IF NOT EXISTS " if if_not_exists else "", table, options)


def insert_sql(table: str, timestamp: int, name: str = "h") -> str:
    return "INSERT INTO %s(t,name,value) VALUES (%d,'%s',1.5)" % (table, timestamp, name)


def error_or_body(reply: Reply) -> str:
    """Return the message of an error, or the whole answer."""
    return str(reply.body["message"] if reply.status != 200 else reply.body)


@duration(45)
def statements(context: Any) -> Results:
    """Two data nodes and one member: tables, rows, flushes, the keys in etcd and the logs."""
    results: Results = {}
    cluster = context.cluster(members=1, nodes=2, node_count=2, proxy=False).start()
    execute_create(cluster, create_sql("kept", options=NO_TTL))
    execute_create(cluster, create_sql("week"))
    for name in ("one", "two", "three"):
        execute_create(cluster, create_sql(name))
    owner = cluster.owner_of("kept")
    other = 1 - owner
    create_again = create_sql("kept", options=NO_TTL)
    results["exists, by its own node"] = error_or_body(cluster.sql(owner, create_again))
    results["exists, through another"] = error_or_body(cluster.sql(other, create_again))
    results["exists, without IF NOT EXISTS"] = cluster.sql(other, create_sql("kept", False)).status
    old, new = now_ms() - 8 * DAY_MS, now_ms()
    results["acknowledged"] = [cluster.sql(0, insert_sql(table, timestamp)).body for table in ("kept", "week") for timestamp in (old, new)]
    results["rows of the last week only"] = [row["t"] == new for row in cluster.sql(0, "SELECT * FROM week").body["rows"]]
    results["all rows"] = sorted(row["t"] - new for row in cluster.sql(0, "SELECT * FROM kept").body["rows"]) == [old - new, 0]
    flush(cluster, owner)
    results["objects"] = flushed_objects(cluster, owner)
    results.update(flushes_without_a_store(cluster, owner))
    tables = {"clusterName": NAME, "shardIDs": [3, 5]}
    results["tables of shards 3 and 5"] = sorted(cluster.meta("POST", "/api/v1/getShardTables", tables).body["data"])
    results["tables of no shard"] = sorted(cluster.meta("POST", "/api/v1/getShardTables", {"clusterName": NAME}).body["data"])
    results["error with a trace"] = cluster.meta("POST", "/api/v1/getNodeShards", {"ClusterName": "nope"}).body["msg"].split("\n")
    leader = etcd_entries(cluster, LEADER_KEY)
    results["leader key"] = [base64.b64decode(kv["value"]).decode(errors="replace").split("\x1a")[0][:4] for kv in leader]
    results["leader key names its endpoint"] = all(cluster.etcd(0).encode() in base64.b64decode(kv["value"]) for kv in leader)
    results["leader key has a lease"] = [bool(int(kv.get("lease", 0))) for kv in leader]
    locks = shard_locks(cluster)
    names = {cluster.node_name(i).encode() for i in range(2)}
    # A message with one field: its number and type, its length, the name.
    results["shard locks"] = {base64.b64decode(kv["value"]) for kv in locks} == {b"\n" + bytes([len(name)]) + name for name in names}
    results["nodes of a cluster"] = cluster.meta("GET", "/api/v1/clusters/%s/nodes" % NAME).status
    results["log of a node"] = cluster.nodes[0].log()
    results["log of a member"] = cluster.members[0].log()
    return results


def flush(cluster: Cluster, node: int) -> Dict[str, List[str]]:
    reply = send_request("POST", cluster.db(node) + "/debug/flush_memtable", timeout=30)
    return {name: sorted(tables) for name, tables in reply.body.items()}


def flushed_objects(cluster: Cluster, node: int) -> List[str]:
    """Return the objects that one flush of one table has created."""
    files = [path for path in (cluster.data(node) / "store").rglob("*.sst*") if path.is_file()]
    return sorted(path.name for path in files if path.parent == files[0].parent)


def flushes_without_a_store(cluster: Cluster, node: int) -> Results:
    """Replace the store's directory with a file for a moment."""
    results: Results = {}
    store = cluster.data(node) / "store"
    cluster.sql(node, insert_sql("kept", now_ms()))
    store.rename(store.with_name("away"))
    store.write_text("not a directory")
    results["flush without a store"] = "kept" in flush(cluster, node)["failed"]
    store.unlink()
    store.with_name("away").rename(store)
    results["flushes with the store again"] = ["kept" in flush(cluster, node)["failed"] for _ in range(2)]
    results["words of a later flush"] = "Background flush failed, cannot write more data, retry_count:0" in cluster.nodes[node].log()
    cluster.nodes[node].restart()
    cluster.wait_ready()
    results["flush after a restart"] = "kept" in flush(cluster, node)["failed"]
    results["rows after a restart"] = len(cluster.sql(node, "SELECT * FROM kept").body["rows"])
    return results


@duration(25)
def refused_starts(context: Any) -> Results:
    """Panics of a data node before and after the logger has started, and the output before them."""
    cluster = context.cluster(members=1, nodes=1, node_count=1, proxy=False)
    cluster.start_members()
    runner = ConfigRunner(context, cluster)
    s3 = {
        "type": "S3",
        "region": "r",
        "key_id": "k",
        "key_secret": SECRET,
        "endpoint": "http://10.77.255.254:1",
        "bucket": "b",
        "prefix": "p",
    }
    unknown_cluster = {"cluster_name": "nope"}
    return {
        "RocksDB": runner.db(runner.config_text(analytic__wal={"type": "RocksDB"}).replace('data_dir = "%s"\n' % cluster.data(0), "", 1)),
        "RocksDB and a directory": runner.db(runner.config_text(analytic__wal={"type": "RocksDB"})),
        "unknown cluster": runner.db(runner.config_text(cluster_deployment__meta_client=unknown_cluster)),
        "secret": runner.db(runner.config_text(cluster_deployment__meta_client=unknown_cluster, analytic__storage__object_store=s3)),
        "versions": [run_process([context.binaries.meta, "--version"]), run_process([context.binaries.db, "-V"])],
    }


@duration(40)
def loopback(context: Any) -> Results:
    """Two data nodes with loopback addresses, on the member's host."""
    cluster = context.cluster(members=1, nodes=2, node_count=2, proxy=False)
    cluster.start_members()
    addresses = ["127.7.7.%d" % (i + 1) for i in range(2)]
    for index, address in enumerate(addresses):
        cluster.node(index, node={"addr": address}, server={"bind_addr": address})
        home = cluster.root / ("db%d" % (index + 1))
        command = cluster.hosts[0].command(context.binaries.db, "--config", str(home / "horaedb.toml"))
        cluster.nodes[index] = Daemon("db%d" % (index + 1), command, home / "log", {})
        cluster.nodes[index].start()

    def sql(node: int, query: str) -> Reply:
        url = "http://%s:%d/sql" % (addresses[node], HTTP)
        result = subprocess.run(
            cluster.hosts[0].command(sys.executable, "-c", REQUEST_SCRIPT, url, query), capture_output=True, text=True, timeout=30, check=True
        )
        status, _, text = result.stdout.partition("\n")
        return Reply(int(status), "", text)

    def both_have_tables() -> bool:
        try:
            sql(0, create_sql("t%d" % time.monotonic_ns()))
            return all(sql(node, "SHOW TABLES").body["rows"] for node in (0, 1))
        except (subprocess.CalledProcessError, KeyError):
            return False

    wait_for("a table on each node", both_have_tables, 60, 0.5)
    local_table, remote_table = (sql(node, "SHOW TABLES").body["rows"][0]["Tables"] for node in (0, 1))
    return {
        "mine": sql(0, "SELECT * FROM %s" % local_table).status,
        "others": error_or_body(sql(0, "SELECT * FROM %s" % remote_table)).replace(remote_table, "TABLE"),
    }


@duration(45)
def recovering(context: Any) -> Results:
    """A table whose shard hangs in Opening because its node has lost its disk."""
    cluster = context.cluster(members=1, nodes=2, node_count=2, proxy=False).start()
    # The emptiest shard gets the next table, so each shard gets one and both nodes have some.
    for number in range(cluster.settings.shard_total):
        execute_create(cluster, create_sql("t%d" % number))
    table = cluster.tables_on(1)[0]
    time.sleep(HEARTBEAT_WAIT)
    cluster.nodes[1].kill()
    shutil.rmtree(cluster.data(1))
    cluster.nodes[1].start()
    query = "SELECT * FROM %s" % table

    def recovering_error(node: int) -> Optional[str]:
        try:
            reply = cluster.sql(node, query)
        except OSError:
            return None
        return error_or_body(reply).replace(table, "TABLE") if "Recovering" in reply.text else None

    return {
        "through another": wait_for("Recovering through the other node", lambda: recovering_error(0), 40, 0.3),
        "by its own node": wait_for("Recovering by the node itself", lambda: recovering_error(1), 40, 0.3),
    }


def has_released_shards(cluster: Cluster, node: int) -> bool:
    """Return True if the node has given up all its shards. A node that panicked has none either."""
    return LEASE_EXPIRY_MESSAGE in cluster.nodes[node].log() and cluster.shards(node) == {}


def were_locks_released_in_time(log: str) -> bool:
    """Return True if every lock was given up before its lease ended, according to the times in the log."""
    expiry: Dict[str, float] = {}
    in_time: List[bool] = []
    for line in log.splitlines():
        match = re.match(
            r"(\S+ [\d:.]+) .*(Next keepalive|The lease is about to expire).*shard_id:(\d+)(?:.*duration_until_expired:([\d.]+)s)?", line
        )
        if not match:
            continue
        timestamp = datetime.strptime(match.group(1), "%Y-%m-%d %H:%M:%S.%f").timestamp()
        if match.group(4):
            expiry[match.group(3)] = timestamp + float(match.group(4))
        elif match.group(3) in expiry:
            in_time.append(timestamp < expiry[match.group(3)])
    return bool(in_time) and all(in_time)


@duration(75)
def locks_run_out(context: Any) -> Results:
    """All shard locks expire, because every member is down for longer than the TTL."""
    cluster = context.cluster(members=1, nodes=2, node_count=2, lock_ttl=SHORTEST_TTL, proxy=False).start()
    execute_create(cluster, create_sql("kept", options=NO_TTL))
    written = [cluster.sql(0, insert_sql("kept", now_ms(), "n%d" % number)).body for number in range(3)]
    time.sleep(HEARTBEAT_WAIT)
    cluster.members[0].stop()
    wait_for("each node has given its shards up", lambda: all(has_released_shards(cluster, i) for i in (0, 1)), 40, 0.3)
    logs = [node.log() for node in cluster.nodes]
    cluster.members[0].start()
    wait_for("the member healthy", lambda: cluster.is_healthy(0), 30)
    cluster.wait_ready(90)
    return {
        "written": written == [{"affected_rows": 1}] * 3,
        "first renewal": [
            bool(re.search(r"Next keepalive will be schedule after 1[01]\.\d+s.*keepalive_cost:3\.75s", log)) for log in logs
        ],
        "given up": [LEASE_EXPIRY_MESSAGE in log for log in logs],
        "given up in time": [were_locks_released_in_time(log) for log in logs],
        "tables closed": ["Shard lock is released, try to close the tables and shard" in log for log in logs],
        "logs": logs,
        "rows": len(cluster.sql(1, "SELECT * FROM kept").body["rows"]),
    }


@duration(65)
def single_member(context: Any) -> Results:
    """Starts of a single member: the first connections, a leader without clusters, a crash by an early request, and a partial data directory."""
    results: Results = {}
    cluster = context.cluster(members=1, nodes=1, node_count=1, proxy=False).start()
    # On a busy machine, its heartbeats could crash several starts in a row that are meant to succeed.
    cluster.nodes[0].stop()
    cluster.members[0].restart()
    results["connected before the first answer"] = seconds_until_first_answer(cluster)
    # A healthy member may not lead yet, and one that never led leaves no lease.
    wait_for("a leader that lists its clusters", cluster.clusters, 40)
    cluster.members[0].kill()
    cluster.members[0].start()
    wait_for("its name as the leader", cluster.leader, 30, 0.05)
    results["leads with no cluster"] = cluster.meta("GET", "/api/v1/clusters").body["data"] == []
    results["knows its clusters after"] = seconds_until("its clusters", cluster.clusters, 40)
    # Force the simulator to do what real members do sometimes.
    cluster.members[0].stop()
    cluster.members[0] = cluster.member(0, environment={"HORAE_SIM_SEGFAULT": "1"})
    cluster.members[0].start()
    stop_heartbeats = threading.Event()
    threading.Thread(target=send_heartbeats, args=(cluster, stop_heartbeats), daemon=True).start()
    try:
        wait_for("a member that crashed or became healthy", lambda: cluster.members[0].restarts or cluster.is_healthy(0), 40)
    finally:
        stop_heartbeats.set()
    results["died"] = bool(cluster.members[0].restarts)
    results["crash log"] = cluster.members[0].log()
    cluster.members[0].stop()
    data = cluster.meta_data(0)
    shutil.rmtree(data)
    database = data / "etcd" / "member" / "snap" / "db"
    database.parent.mkdir(parents=True)
    database.write_bytes(bytes(range(256)) * 256)
    log_offset = len(cluster.members[0].log())
    cluster.members[0] = cluster.member(0)
    cluster.members[0].start()
    results["half there, exit code"] = cluster.members[0].exit_code(30)
    cluster.members[0].stop()
    log = cluster.members[0].log()[log_offset:]
    results["half there, panic"] = "panic: failed to open database" in log and "goroutine " in log
    results["half there, names the database"] = str(database) in log
    return results


def seconds_until_first_answer(cluster: Cluster) -> float:
    """Return how long connections were accepted without an answer."""

    def can_connect() -> bool:
        try:
            socket.create_connection(cluster.backend(0), timeout=1).close()
        except OSError:
            return False
        return True

    wait_for("an open port", can_connect, 20, 0.02)

    def responds() -> bool:
        try:
            return send_request("POST", cluster.etcd(0) + "/v3/kv/range", {"key": to_base64(LEADER_KEY)}, timeout=0.5).status == 200
        except OSError:
            return False

    return seconds_until("an answer", responds, 30)


def send_heartbeats(cluster: Cluster, stop: threading.Event) -> None:
    """Send heartbeats to a member that is starting. Real data nodes would do this by themselves, but the simulators have no gRPC."""
    while not stop.wait(0.02):
        try:
            send_request("POST", cluster.etcd(0) + "/simulator/heartbeat", {"cluster": NAME, "node": "10.77.9.9:1", "shards": {}}, timeout=0.3)
        except OSError:
            continue
