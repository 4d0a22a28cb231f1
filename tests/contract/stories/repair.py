"""The collection's own code restores forgotten shards."""

from __future__ import annotations

from typing import Any, Dict, List, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards, static
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from harness.cluster import CLIENT, GRPC, HTTP, META_HTTP, NAME, PEER, Cluster
from harness.process import wait_for
from harness.web import status_of

from stories.helpers import Results, count, fill, lock_ttls, set_topology_type, wait_forgotten
from stories.markers import duration

# Seconds. The panic occurs if less than a quarter of a lock's TTL is left.
PANIC_TTL = 6


def topology_of(cluster: Cluster) -> Topology:
    """Return the topology like topology_check. The inventory hosts are m1, db1 and so on."""
    settings = cluster.settings
    members = tuple(
        Member(
            host="m%d" % (i + 1),
            name="m%d" % (i + 1),
            address=cluster.member_addr(i),
            http_port=META_HTTP,
            client_port=CLIENT,
            peer_port=PEER,
            data_dir=str(cluster.meta_data(i)),
            node_count=settings.node_count,
            shard_total=settings.shard_total,
            topology_type=settings.topology,
            cluster_name=NAME,
            root_path="/horaedb",
            client_url=cluster.etcd(i),
            peer_url=cluster.peer(i),
            ports={},
            other_keys={},
            directories={},
            keeper_port=0,
            former_http_port=0,
            former_client_port=0,
            former_client_url="",
            user="horaemeta",
        )
        for i in range(settings.members)
    )
    nodes = tuple(
        Node(
            host="db%d" % (i + 1),
            address=cluster.node_addr(i),
            server_addr=cluster.node_addr(i),
            bind_addr=cluster.node_addr(i),
            http_port=HTTP,
            grpc_port=GRPC,
            ports={},
            other_keys={},
            directories={},
            data_dir=str(cluster.data(i)),
            cluster_name=NAME,
            root_path="/horaedb",
            meta_addr="",
            etcd_addrs=(),
            store="Local",
            store_dir=str(cluster.data(i)),
            wal="Local",
            wal_dir=str(cluster.data(i)),
            lease=settings.lease,
            lock_ttl=settings.lock_ttl,
            user="horaedb",
            former_http_port=0,
            former_name="",
            former_meta_addr="",
        )
        for i in range(settings.nodes)
    )
    return Topology(NAME, settings.topology, settings.shard_total, settings.node_count, "/horaedb", "proxy", 0, members, nodes)


def start_recorded_cluster(context: Any, results: Results, members: int = 3) -> Cluster:
    """Start a healthy cluster with rows in every shard, and record its assignment."""
    cluster: Cluster = context.cluster(members=members).start()
    results["tables"], results["written"] = fill(cluster, 5)
    topology = topology_of(cluster)
    observation = observe(topology)
    verify.write_record(topology, observation, verify.assignment_of(topology, observation), 2.0)
    results["record"] = cluster.shard_map()
    return cluster


def wait_responding(cluster: Cluster, index: int) -> None:
    wait_for("db%d to answer" % (index + 1), lambda: status_of(cluster.db(index) + "/") == 200, 20)


def record_final_state(cluster: Cluster, results: Results, repair: Repair) -> Results:
    cluster.wait_ready()
    results["same map"] = cluster.shard_map() == results["record"]
    results["read"] = count(cluster, results["tables"])
    results["topology type"] = cluster.clusters()[0]["TopologyType"]
    results["scheduler"] = cluster.meta("GET", "/debug/clusters/%s/enableSchedule" % NAME)
    results["again"] = repair.restore().shards
    return results


@duration(90)
def two_of_eight(context: Any) -> Results:
    """The node with two shards was down for too long, and a manual repair was interrupted."""
    results: Results = {}
    cluster = start_recorded_cluster(context, results)
    index = next(i for i in range(3) if len(cluster.shards_mapped_to(i)) == 2)
    lost: Set[int] = cluster.shards_mapped_to(index)
    cluster.nodes[index].stop()
    wait_forgotten(cluster, lost)
    cluster.nodes[index].start()
    wait_responding(cluster, index)
    set_topology_type(cluster, "dynamic")
    leader = cluster.leader()
    repair = Repair(topology_of(cluster))
    results["cut off"] = repair.plan()[1].dynamic_left
    results["lost"] = set(repair.plan()[1].lost) == lost
    restored = repair.restore()
    results["restored"], results["seconds"] = set(restored.shards) == lost, restored.elapsed
    results["leader moved"] = cluster.leader() != leader
    return record_final_state(cluster, results, repair)


@duration(130)
def eight_of_eight(context: Any) -> Results:
    """All nodes were silent for too long. They still serve their shards, but nothing is routed to them. Two nodes are restarted before the repair."""
    results: Results = {}
    cluster = start_recorded_cluster(context, results)
    disks: Dict[str, List[int]] = {"db%d" % (i + 1): sorted(disk_shards.on_disk(str(cluster.data(i)))) for i in range(3)}
    results["disks"] = disks == {"db%d" % (i + 1): sorted(cluster.shards_mapped_to(i)) for i in range(3)}
    for node in cluster.nodes:
        node.pause()
    wait_forgotten(cluster, set(range(8)))
    for node in cluster.nodes:
        node.resume()
    for index in range(3):
        wait_responding(cluster, index)
    # Heartbeats come every 2 s, but no shard returns by itself.
    wait_for("shards to be served", lambda: sum(len(cluster.shards(i)) for i in range(3)) == 8, 40)
    repair = Repair(topology_of(cluster))
    plan = repair.plan()[1]
    results["lost"] = len(plan.lost)
    proposal = disk_shards.propose(repair.topology, repair.plan()[0], sorted(plan.lost), {})
    results["proposal"] = proposal.sure and dict(proposal.shards) == dict(plan.lost)
    results["history"] = static.stored_maps(repair.topology, repair.plan()[0], 2.0).last_owners() == results["record"]
    # db3 still serves its shards.
    for index in (0, 1):
        cluster.nodes[index].restart()
        wait_responding(cluster, index)
    # As on slow hosts: some lock of a previous process is about to expire, and reacquiring it then causes a panic.
    wait_for("a lock near its end", lambda: any(ttl < PANIC_TTL for ttl in lock_ttls(cluster)), 40, 0.3)
    results["seconds"] = repair.restore().elapsed
    results["panics"] = sum(node.log().count("we have to panic") for node in cluster.nodes)
    return record_final_state(cluster, results, repair)


@duration(70)
def only_member_repaired(context: Any) -> Results:
    """The only member can't hand over its leadership. It loads the written map after the loss of its leader key."""
    results: Results = {}
    cluster = start_recorded_cluster(context, results, members=1)
    lost = cluster.shards_mapped_to(0)
    cluster.nodes[0].stop()
    wait_forgotten(cluster, lost)
    cluster.nodes[0].start()
    wait_responding(cluster, 0)
    repair = Repair(topology_of(cluster))
    results["seconds"] = repair.restore().elapsed
    return record_final_state(cluster, results, repair)
