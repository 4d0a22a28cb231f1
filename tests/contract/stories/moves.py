"""Shards of a static cluster move between two data nodes, correctly and with each known mistake."""

from __future__ import annotations

import shutil
import subprocess

from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import tables as moved_tables
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import ShardFiles
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.leader import Leader
from harness.process import wait_for

from stories.helpers import CREATE, count, execute_create, fill, transfer, wait_recovered, write
from stories.markers import duration
from stories.repair import topology_of

ROWS = 5


class Shard:
    """A shard that is moved by hand. `node` is the index of its data node."""

    def __init__(self, cluster, number, node):
        self.cluster, self.number, self.node = cluster, number, node
        self.topology = topology_of(cluster)
        self.leader = Leader(self.topology, 40)
        self.tables = self.leader.tables(number)[number]
        self.written = ROWS

    def files(self, node):
        return ShardFiles(self.topology.nodes[node], self.number, self.tables)

    def move(self, with_log=True, remove=True):
        source, target = self.files(self.node), self.files(1 - self.node)
        self.leader.close(self.number, self.topology.nodes[self.node])
        target.remove()
        target.unblock()
        folders = [self.cluster.data(self.node) / path for path in (*source.stored, *source.logs)]
        names = [folder.relative_to(self.cluster.data(self.node)) for folder in folders if folder.exists()]
        subprocess.run(["cp", "-a", "--parents", *names, self.cluster.data(1 - self.node)], cwd=self.cluster.data(self.node), check=True)
        if not with_log:
            shutil.rmtree(target.logs[0])
        if remove:
            source.remove()
        self.node = 1 - self.node
        self.leader.serve(self.number, self.topology.nodes[self.node])

    def write(self, rows=ROWS):
        wait_for("the table through both nodes", lambda: all(count(self.cluster, [self.tables[0].name], via) for via in (0, 1)), 20)
        self.written += write(self.cluster, [self.tables[0].name], rows, self.written)

    def has_lost_rows(self):
        return count(self.cluster, [self.tables[0].name]) < self.written


def crash(cluster, index, tables):
    cluster.nodes[index].kill()
    cluster.nodes[index].start()
    wait_recovered(cluster, tables, 90)


@duration(80)
def moved_logs(context):
    cluster = context.cluster(nodes=2, node_count=2).start()
    tables, _written = fill(cluster, ROWS)
    correct, no_log, same_process, old_log = (Shard(cluster, number, 0) for number in sorted(cluster.shards_mapped_to(0)))
    correct.move()
    old_log.move(remove=False)
    crash(cluster, 0, tables)
    same_process.move()
    no_log.move(with_log=False)
    for shard in (correct, same_process, old_log):
        shard.write(4 * ROWS)
        shard.move()
    shards = {"correct": correct, "no log": no_log, "same process": same_process, "old log": old_log}
    for shard in shards.values():
        shard.write()
    for index in (0, 1):
        crash(cluster, index, tables)
    results = {name: shard.has_lost_rows() for name, shard in shards.items()}

    correct.leader.close(correct.number, correct.topology.nodes[0])
    errors = cluster.nodes[1].log().lower().count("directory")
    wait_for("the attempt to open it", lambda: transfer(cluster, correct.number, "", cluster.node_name(1)) and correct.number in cluster.shards(1), 20, 1)
    wait_for("its error", lambda: cluster.nodes[1].log().lower().count("directory") > errors, 20)
    results["on the former node"] = cluster.shards(1)[correct.number]
    results["reported as missing"] = "failed to open a missing table" in cluster.nodes[1].log()
    return results


@duration(40)
def moved_part(context):
    cluster = context.cluster(nodes=2, node_count=2).start()
    execute_create(cluster, (CREATE % "parted").replace("ENGINE", "PARTITION BY KEY(name) PARTITIONS 8 ENGINE"))
    written = write(cluster, ["parted"], ROWS)
    results = {"before": [count(cluster, ["parted"], via) == written for via in (0, 1)]}
    shard = next(shard for shard in (Shard(cluster, number, 0) for number in cluster.shards_mapped_to(0)) if shard.tables)
    shard.move()
    results["stale"] = [cluster.sql(via, "SELECT * FROM parted").status != 200 for via in (0, 1, 0, 1)]
    moved_tables.refresh_routes(shard.topology.nodes, shard.tables, None, 20)
    results["refreshed"] = [count(cluster, ["parted"], via) == written for via in (0, 1)]
    shard_map = cluster.shard_map()
    shard.leader.set_node_count(5)
    wait_recovered(cluster, ["parted"])
    results["node count"], results["same map"] = cluster.clusters()[0]["MinNodeCount"], cluster.shard_map() == shard_map
    return results
