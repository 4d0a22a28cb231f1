"""The shard keeper: a data node fails, and a leader misses the newest shard map in its own etcd."""

from __future__ import annotations

import base64
import contextlib
import json
import sys
import time
from typing import Any, List

import grpc
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_program import zipapp
from harness.cluster import NAME, Cluster
from harness.process import Daemon, wait_for
from harness.web import send_request

from stories.helpers import HEARTBEAT_WAIT, Results, count, etcd_entries, fill, seconds_until, wait_forgotten, wait_idle, wait_recovered
from stories.markers import duration
from tests.support import heartbeats

# Longer than HoraeMeta's 10 s and the inspector's interval of 5 s together.
DOWNTIME = 15.0
PORT = 5500
# The key contains the cluster's number.
VIEW_KEY = "/horaedb/v1/cluster/%020d/cluster_view/latest_version"


class Keeper:
    """A keeper that runs beside one member."""

    def __init__(self, cluster: Cluster, index: int) -> None:
        home = cluster.root / ("keeper%d" % (index + 1))
        home.mkdir()
        (home / "shard_keeper.pyz").write_bytes(zipapp("shard_keeper", "shard_keeper"))
        urls = [(member.name, cluster.api(i), cluster.etcd(i)) for i, member in enumerate(cluster.members)]
        config = {
            "cluster": NAME,
            "topology_type": cluster.settings.topology,
            "member": cluster.members[index].name,
            "members": [{"name": name, "api": api, "etcd": etcd, "client_url": etcd} for name, api, etcd in urls],
            "nodes": {cluster.node_name(i): cluster.db(i) for i in range(len(cluster.nodes))},
            "lock_key": "/ansible/horaedb.cluster/%s/lock" % NAME,
            "root_path": "/horaedb",
            "silence": 2.5,
            "silence_locked": 6.0,
            "unmapped": 10.0,
            "pause": 5.0,
            "interval": 0.5,
            "timeout": 1.0,
            "port": PORT,
            "metrics_file": str(home / "shard_keeper.prom"),
            "addresses_file": str(home / "node_addresses.json"),
            "restart_file": "",
            "kill_file": str(home / "kill-horaemeta"),
        }
        path = home / "keeper.json"
        path.write_text(json.dumps(config))
        command = cluster.hosts[index].command(sys.executable, str(home / "shard_keeper.pyz"), "--config", str(path))
        self.daemon = Daemon("keeper%d" % (index + 1), command, home / "log", {})
        self._kill_file = home / "kill-horaemeta"

    def take_kill_request(self) -> bool:
        """Delete the file like systemd's path unit on a real host. Return True if it existed, which means that the member must be killed."""
        requested = self._kill_file.exists()
        self._kill_file.unlink(missing_ok=True)
        return requested

    @property
    def moves(self) -> int:
        return self.daemon.log().count("move: done")


def is_watching(keepers: List[Keeper]) -> bool:
    return any("watch: 3 mapped data nodes answer" in keeper.daemon.log() for keeper in keepers)


@duration(110)
def kept(context: Any) -> Results:
    """A data node is killed for 15 s, with keepers and, for comparison, without."""
    results: Results = {}
    cluster = context.cluster().start()
    tables, results["written"] = fill(cluster, 3)
    original_map = cluster.shard_map()
    keepers = [Keeper(cluster, index) for index in range(3)]
    try:
        for keeper in keepers:
            keeper.daemon.start()
        wait_for("a keeper that reaches all nodes", lambda: is_watching(keepers), 15)
        leader = cluster.leader()
        cluster.nodes[1].kill()
        time.sleep(DOWNTIME)
        results["view with keepers"] = cluster.shard_map() == original_map
        cluster.nodes[1].start()
        results["back after"] = wait_recovered(cluster, tables)
        results["moves"] = sum(keeper.moves for keeper in keepers)
        results["leader moved"] = cluster.leader() != leader
        results["logs"] = "\n".join(keeper.daemon.log() for keeper in keepers)
        results["read"] = count(cluster, tables)
    finally:
        results["exit codes"] = [keeper.daemon.stop() for keeper in keepers]
    wait_idle(cluster)
    lost_shards = cluster.shards_mapped_to(1)
    cluster.nodes[1].kill()
    results["forgotten without after"] = wait_forgotten(cluster, lost_shards)
    return results


def missing_views(cluster: Cluster, leader: int) -> int:
    """Return how many changes of the shard map are in the leader's etcd but not known to the leader."""
    key = VIEW_KEY % cluster.clusters()[0]["ID"]
    stored_version = int(base64.b64decode(etcd_entries(cluster, key, leader)[0]["value"]))
    reply = send_request("POST", cluster.api(leader) + "/api/v1/getNodeShards", {"ClusterName": NAME})
    return stored_version - int(reply.body["data"]["ClusterTopologyVersion"])


def miss_a_view(cluster: Cluster, leader: int, real: bool) -> None:
    """Make the leader miss a change of the shard map.
    In an incomplete cluster, each new data node's first heartbeat changes the map. If the request times out at the right moment, the change is written to etcd
    but not read back.
    """
    if not real:
        assert send_request("PUT", cluster.api(leader) + "/debug/simulator/miss_view").status == 200
        return
    with grpc.insecure_channel("%s:%d" % cluster.backend(leader)) as channel:
        send_heartbeat = channel.unary_unary(heartbeats.METHOD)
        for number, name in enumerate(heartbeats.names(2000)):
            with contextlib.suppress(grpc.RpcError):
                send_heartbeat(heartbeats.heartbeat(NAME, name, 3000), timeout=0.001 + number % 20 * 0.0005)
            if missing_views(cluster, leader) > 0:
                return
    raise AssertionError("no heartbeat timed out between the write to etcd and the read")


@duration(60)
def stayed_behind(context: Any) -> Results:
    """A leader that has missed the newest shard map in its own etcd, first without keepers, then with them."""
    results: Results = {}
    cluster = context.cluster(nodes=0, node_count=5000)
    cluster.start_members()
    leader = cluster.leader_index()
    miss_a_view(cluster, leader, context.binaries.real)
    time.sleep(HEARTBEAT_WAIT)
    results["behind when left alone"] = missing_views(cluster, leader) > 0
    results["healthy"] = all(cluster.is_healthy(index) for index in range(3))
    keepers = [Keeper(cluster, index) for index in range(3)]
    try:
        for keeper in keepers:
            keeper.daemon.start()
        results["ended after"] = seconds_until("the keeper has the member killed", keepers[leader].take_kill_request, 40)
        cluster.members[leader].process.kill()
        new_leader = wait_for("another leader", lambda: cluster.leader() != cluster.members[leader].name and cluster.wait_leader(), 20)
        results["behind after"] = missing_views(cluster, [member.name for member in cluster.members].index(new_leader))
        results["logs"] = "\n".join(keeper.daemon.log() for keeper in keepers)
    finally:
        for keeper in keepers:
            keeper.daemon.stop()
    results["others killed"] = any(keeper.take_kill_request() for keeper in keepers)
    return results
