"""Disasters that a cluster survives, and one that it survives only partly."""

from __future__ import annotations

import os
import pathlib
import re
import shutil
import subprocess
import time
from typing import Any, List

from harness.cluster import NAME, Cluster, find_etcd
from harness.process import wait_for
from harness.web import send_request

from stories.helpers import CREATE, PANIC, Results, count, create, create_table_per_shard, fill, wait_idle, write
from stories.markers import duration


def etcdctl(*arguments: str) -> None:
    binary = pathlib.Path(find_etcd()).parent / "etcdctl"
    assert binary.exists(), "the restore scenarios need etcdctl beside %s: unpack Debian's etcd-client there" % find_etcd()
    subprocess.run([str(binary), *arguments], check=True, env=dict(os.environ, ETCDCTL_API="3"), stdout=subprocess.DEVNULL, timeout=30)


def restore(cluster: Cluster, source: pathlib.Path, *options: str) -> None:
    """Restore a snapshot on every member, into the daemon's directories."""
    for index, member in enumerate(cluster.members):
        data = cluster.meta_data(index)
        shutil.rmtree(data)
        etcdctl(
            *("snapshot", "restore", str(source), *options),
            *("--data-dir", str(data / "etcd"), "--wal-dir", str(data / "wal"), "--name", member.name),
            *("--initial-cluster", cluster.initial_cluster(), "--initial-cluster-token", "horaemeta-cluster"),
            *("--initial-advertise-peer-urls", cluster.peer(index)),
        )


def start_members_again(cluster: Cluster) -> float:
    started = time.monotonic()
    for member in cluster.members:
        member.start()
    cluster.wait_members_healthy(40)
    seconds = time.monotonic() - started
    cluster.wait_leader(40)
    return seconds


def record_recovery(cluster: Cluster, tables: List[str], results: Results) -> Results:
    wait_idle(cluster)
    results["ended for another reason"] = [node.name for node in cluster.nodes if node.restarts and PANIC not in node.log()]
    results["read"] = count(cluster, tables, via=1)
    results["written"] += write(cluster, tables, 1, first=90)
    results["read with new rows"] = count(cluster, tables, via=2)
    results["cluster"] = cluster.clusters()
    return results


@duration(75)
def members_wiped(context: Any) -> Results:
    """HoraeMeta loses all its data while the data nodes keep running. A snapshot restores it."""
    results: Results = {}
    # The locks must outlast the scenario. A shard that loses its lock is opened again, with the restored version.
    cluster = context.cluster(lock_ttl=600).start()
    tables, results["written"] = fill(cluster, 2)
    original_map, snapshot = cluster.shard_map(), context.root / "snapshot.db"
    etcdctl("--endpoints", cluster.etcd(0), "snapshot", "save", str(snapshot))
    create(cluster, "since")
    for member in cluster.members:
        member.kill()
    time.sleep(12)
    restore(cluster, snapshot)
    results["ready in"] = start_members_again(cluster)
    record_recovery(cluster, tables, results)
    results["same map"] = cluster.shard_map() == original_map
    # The emptiest shard gets the next table. According to the restored metadata, this is the shard that has since received another table.
    results["a new table"] = re.findall(r"Shard version mismatch, shard_info:ShardInfo \{.*?\}, expect version:\d+", cluster.sql(0, CREATE % "new").text)
    return results


@duration(75)
def quorum_gone_for_good(context: Any) -> Results:
    """Only one member's database file is left."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, results["written"] = fill(cluster, 2)
    original_map = cluster.shard_map()
    for index in (1, 2):
        cluster.members[index].kill()
    cluster.members[0].stop()
    database = context.root / "db"
    shutil.copy(cluster.meta_data(0) / "etcd" / "member" / "snap" / "db", database)
    restore(cluster, database, "--skip-hash-check")
    results["ready in"] = start_members_again(cluster)
    record_recovery(cluster, tables, results)
    results["same map"] = cluster.shard_map() == original_map
    return results


@duration(70)
def empty_disk(context: Any) -> Results:
    """A node returns under its old address with an empty disk."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, _ = fill(cluster, 2)
    node_shards, node_tables = cluster.shards_mapped_to(1), cluster.tables_on(1)
    cluster.nodes[1].stop()
    shutil.rmtree(cluster.data(1))
    cluster.nodes[1].start()
    wait_for("shards that hang", lambda: set(cluster.shards(1).values()) == {"Opening"} and set(cluster.shards(1)) == node_shards, 30)
    time.sleep(8)
    results["shards still"] = set(cluster.shards(1).values())
    results["its tables"] = [cluster.sql(0, "SELECT * FROM %s" % table).text for table in node_tables]
    other_tables = [table for table in tables if table not in node_tables]
    results["other rows"] = count(cluster, other_tables) == 2 * len(other_tables)
    shard_tables = cluster.meta("POST", "/api/v1/getShardTables", {"clusterName": NAME, "shardIDs": sorted(node_shards)}).body["data"]
    # Every answer includes shard 0.
    results["listed"] = sorted(table["Name"] for shard in node_shards for table in shard_tables[str(shard)]["Tables"]) == sorted(node_tables)
    for table in node_tables:
        reply = send_request("DELETE", cluster.api(0) + "/api/v1/table", {"clusterName": NAME, "schemaName": "public", "table": table})
        assert reply.body == {"status": "success", "data": "success"}, reply
    cluster.nodes[1].restart()
    cluster.wait_ready()
    for table in node_tables:
        assert cluster.sql(0, CREATE % table).status == 200
    results["rows in the new tables"] = count(cluster, node_tables)
    results["written anew"] = write(cluster, node_tables, 1) == count(cluster, node_tables)
    return results


@duration(60)
def new_members_over_old_data(context: Any) -> Results:
    """An empty HoraeMeta is deployed over data nodes with data, which a deployment tool must refuse."""
    cluster = context.cluster().start()
    tables = create_table_per_shard(cluster)
    write(cluster, tables, 1)
    for daemon in [*cluster.nodes, *cluster.members]:
        daemon.stop()
    for index in range(3):
        shutil.rmtree(cluster.meta_data(index))
    start_members_again(cluster)
    for node in cluster.nodes:
        node.start()
    cluster.wait_ready(60)
    wait_for("a stable cluster", lambda: cluster.sql(0, CREATE % "fresh").status == 200, 30, 0.5)
    table = cluster.meta("POST", "/api/v1/table/query", {"clusterName": NAME, "schemaName": "public", "names": ["fresh"]}).body["data"][0]
    return {"old tables readable": count(cluster, tables), "first table id": table["ID"]}
