"""Conflicts between the inventory and the running cluster or the data on disk, one case per difference."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment, Recovery, ShardMove
from ansible_collections.horaedb.cluster.plugins.module_utils.records.downtime import Downtime

from tests.unit.helpers.model_inventory import CLUSTER, DB, MEMBERS, META, NODES, REMOTE, Changes
from tests.unit.plugin_utils.preflight.live_cluster import (
    DB1,
    DB2,
    DB3,
    WITHOUT_PROXY,
    LiveCase,
    States,
    all_down,
    chain,
    running_cluster,
    state,
    states,
    unchanged,
    view_without,
    with_cluster,
    with_entry,
    with_etcd_members,
)

NODE_COUNT = "horaemeta_default_cluster_node_count"

DYNAMIC: Changes = {"*": {"horaemeta_topology_type": "dynamic"}}
REMOTE_STATES = {
    **states(*MEMBERS),
    **states(*NODES, runs={"horaedb": {"analytic.storage.object_store.type": "S3", "analytic.wal.type": "Kafka"}}),
}
DB4: Changes = {"db4": {"ansible_host": "192.0.2.24"}}


def with_state(host: str, **values: Any) -> States:
    """Return the states of all hosts, with other values on one host."""
    return {**states(), host: state(host, **values)}


def with_directory(owner: str, filled: bool = True, real: str = "/var/log/horaedb", **values: Any) -> States:
    return with_state("db1", places={"/var/log/horaedb": (owner, filled, real)}, **values)


CASES = [
    LiveCase(
        "log directory owned by another user",
        {"paths.owner": {"db1"}},
        ["/var/log/horaedb", "belongs to postgres", "horaedb_log_dir"],
        states=with_directory("postgres"),
    ),
    LiveCase(
        "directory owned by a uid from a previous installation", {"paths.owner": {"db1"}}, ["the user id 998", "chown -R horaedb"], states=with_directory("998")
    ),
    LiveCase("nonempty directory owned by root", {"paths.owner": {"db1"}}, ["belongs to root", "horaedb_log_dir"], states=with_directory("root")),
    LiveCase("link to a system directory", {"paths.owner": {"db1"}}, ["a link to /var/lib"], states=with_directory("root", False, "/var/lib")),
    *(
        LiveCase("%s is a link to %s" % (path, target), {"paths.link": {"db1"}}, [target, words], states=with_state("db1", links={path: (exists, target)}))
        for path, exists, target, words in [
            ("/var/lib/horaedb", False, "/srv/data", "Mount its disk"),
            ("/var/lib/horaedb", True, "/home/data", "ProtectHome"),
            ("/var/log/horaedb", True, "/tmp/logs", "horaedb_log_dir"),
            ("/opt/horaedb", True, "/opt", "other programs"),
        ]
    ),
    LiveCase(
        "a planned downtime",
        {"live.downtime": ["db2"]},
        ["since 2026-11-24T10:00:00Z", "by ann", "ansible-playbook -i INVENTORY horaedb.cluster.downtime -e horaedb_downtime=end --limit db2"],
        transform=with_cluster(downtimes={"db2": Downtime("2026-11-24T10:00:00Z", "ann")}),
    ),
    LiveCase(
        "a data node that was renamed in its downtime",
        {"live.downtime": ["old2"]},
        ["rename", "--limit old2"],
        transform=with_cluster(downtimes={"old2": Downtime("2026-11-24T10:00:00Z", "ann")}),
    ),
    LiveCase(
        "another node count before the first assignment",
        {"live.node-count": CLUSTER},
        ["4", "3", NODE_COUNT],
        transform=chain(with_entry(min_node_count=4), with_cluster(record=None, view={})),
    ),
    LiveCase(
        "an unfinished recovery",
        {"live.recovery": CLUSTER},
        ["horaedb.cluster.recover"],
        transform=with_cluster(record=Assignment("defaultCluster", "static", {0: DB1}, (DB1, DB2, DB3), recovery=Recovery("", [0]))),
    ),
    LiveCase(
        "an unfinished move",
        {"live.shard-move": CLUSTER},
        ["shard 0 from db1 to db2", "horaedb.cluster.rebalance"],
        transform=with_cluster(record=Assignment("defaultCluster", "static", {0: DB1}, (DB1, DB2, DB3), moving=ShardMove(0, DB1, DB2))),
    ),
    LiveCase(
        "another shard total",
        {"live.shard-total": CLUSTER},
        ["8", "16", "horaemeta_default_cluster_shard_total"],
        members={"*": {"horaemeta_default_cluster_shard_total": 16}},
    ),
    LiveCase(
        "another topology type",
        {"live.topology-type": CLUSTER, "live.data-place": DB},
        ["static", "dynamic", "horaemeta_topology_type"],
        members=DYNAMIC,
        nodes={"*": REMOTE},
    ),
    LiveCase(
        "an interrupted repair",
        {"live.topology-type": CLUSTER},
        ["a shard repair was interrupted", "horaedb.cluster.repair", "Don't restart any member"],
        transform=with_entry(topology_type="dynamic"),
    ),
    LiveCase(
        "dynamic cluster without a static record",
        {"live.topology-type": CLUSTER},
        ["dynamic", "static", "horaemeta_topology_type"],
        transform=chain(with_entry(topology_type="dynamic"), with_cluster(record=None)),
    ),
    LiveCase("static, node added", {}, nodes=DB4),
    LiveCase(
        "static, node added without a record",
        {"live.nodes-added": {"db4"}, "live.node-count": CLUSTER},
        ["192.0.2.24:8831", "forgotten"],
        transform=with_cluster(record=None),
        nodes=DB4,
    ),
    LiveCase(
        "static, emptied node removed",
        {},
        transform=with_cluster(view={0: (DB1,)}, record=Assignment("defaultCluster", "static", {0: DB1}, (DB1, DB2, DB3))),
        nodes={"db3": None},
    ),
    *(
        LiveCase(
            "static, node removed, " + name,
            {"live.nodes-removed": CLUSTER},
            [DB3, "horaedb_server_addr", "horaedb_grpc_port"],
            transform=transform,
            members={"*": {NODE_COUNT: 3}},
            nodes={"db3": None},
        )
        for name, transform in (
            ("with a record", unchanged),
            ("without a record", with_cluster(record=None)),
            ("its shards are forgotten", with_cluster(view=view_without(DB3))),
        )
    ),
    LiveCase(
        "a data node's inventory name points to a new machine",
        {"live.nodes-added": {"db2"}, "live.nodes-removed": CLUSTER},
        ["192.0.2.99:8831", "db2"],
        nodes={"db2": {"ansible_host": "192.0.2.99"}},
        states=with_state("db2", runs={}, node_holds=False),
    ),
    LiveCase(
        "a node that runs with another address and port",
        {"live.node-name": {"db2"}},
        [DB2, "192.0.2.99:8832", "horaedb_address", "horaedb_server_addr", "horaedb_grpc_port", "horaedb.cluster.move"],
        nodes={"db2": {"ansible_host": "192.0.2.99", "horaedb_grpc_port": 8832}},
    ),
    LiveCase(
        "a changed peer port",
        {"live.member-address": {"meta2"}},
        ["http://192.0.2.12:2380", "http://192.0.2.12:2390", "horaemeta_address", "horaemeta_peer_port", "horaedb.cluster.move"],
        members={"meta2": {"horaemeta_peer_port": 2390}},
    ),
    LiveCase(
        "a changed root path",
        {"live.fixed": META},
        ["horaemeta_storage_root_path", "/other", "/horaedb", "a new cluster"],
        members={"*": {"horaemeta_storage_root_path": "/other"}},
    ),
    LiveCase(
        "other directories for programs and logs",
        {"live.left-behind": {"db1"}},
        ["/opt/horaedb and /var/log/horaedb", "may contain secrets", "rm -r /opt/horaedb/generations /var/log/horaedb/horaedb.log*"],
        nodes={"db1": {"horaedb_install_dir": "/srv/programs", "horaedb_log_dir": "/srv/log"}},
    ),
    LiveCase(
        "a balancer instead of the proxies",
        {"live.left-behind": set(NODES)},
        ["the proxy keeps running", "systemctl disable --now horaedb-meta-proxy"],
        nodes={"*": {"horaedb_meta_endpoint": "http://meta.example.com:2379"}},
    ),
    LiveCase(
        "another client port behind a balancer",
        {"live.left-behind": META},
        ["http://meta.example.com:2379", "2389", "horaedb_cluster_close_former_ports=true"],
        members={"*": {"horaemeta_client_port": 2389}},
        nodes={"*": {"horaedb_meta_endpoint": "http://meta.example.com:2379"}},
        states={**states(*MEMBERS), **{host: state(host, runs=WITHOUT_PROXY[host]) for host in NODES}},
    ),
    LiveCase(
        "another data directory of a member",
        {"live.member-data": {"meta3"}},
        ["/var/lib/horaemeta", "/srv/horaemeta", "horaemeta_data_dir", "horaedb.cluster.move"],
        members={"meta3": {"horaemeta_data_dir": "/srv/horaemeta"}},
    ),
    LiveCase(
        "member added",
        {"live.member-added": {"meta4"}},
        ["http://192.0.2.14:2380", "http://192.0.2.11:2380", "horaemeta"],
        members={"meta4": {"ansible_host": "192.0.2.14"}},
    ),
    LiveCase("member removed", {"live.member-removed": CLUSTER}, ["meta3", "http://192.0.2.13:2380"], members={"meta3": None}),
    LiveCase(
        "a member that was added by hand and never started",
        {"live.member-removed": CLUSTER},
        ["without a name", "http://192.0.2.14:2380"],
        transform=with_etcd_members(EtcdMember(9, "", True, ("http://192.0.2.14:2380",))),
    ),
    LiveCase(
        "a member of a running cluster lost its disk",
        {"live.member-empty": {"meta2"}},
        ["/var/lib/horaemeta/etcd", "horaemeta_replace=meta2"],
        states=with_state("meta2", member_holds=False),
    ),
    LiveCase(
        "a lost member disk, data directory with a trailing slash",
        {"live.member-empty": {"meta2"}},
        ["/var/lib/horaemeta/etcd"],
        states=with_state("meta2", member_holds=False),
        members={"*": {"horaemeta_data_dir": "/var/lib/horaemeta/"}},
    ),
    LiveCase(
        "a member has the disk of another member",
        {"live.member-identity": {"meta2"}},
        ["/var/lib/horaemeta", "(meta3)", "horaedb.cluster.replace_member -e horaemeta_replace=meta2"],
        states=with_state("meta2", member_id=next(member.id for member in running_cluster().etcd_members or () if member.name == "meta3")),
    ),
    LiveCase("another HTTP port of the members", {}, [], members={"*": {"horaemeta_http_port": 8081}}),
    LiveCase(
        "the former client port is reused in the same run",
        {"live.ports": {"meta2"}},
        ["horaemeta_http_port is 2379", "still has as horaemeta_client_port", "Change horaemeta_client_port first"],
        members={"meta2": {"horaemeta_client_port": 2389, "horaemeta_http_port": 2379}},
        states=with_state("meta2", runs={"horaemeta": {"advertise-client-urls": "http://192.0.2.12:2379"}}),
    ),
    LiveCase(
        "the keeper takes the former HTTP port in the same run",
        {"live.ports": {"meta2"}},
        ["shard_keeper_port is 8080", "horaemeta_http_port first"],
        members={"meta2": {"horaemeta_http_port": 8081, "shard_keeper_port": 8080}},
    ),
    LiveCase(
        "a second client port change before the first is complete",
        {"live.ports": {"meta2"}},
        ["2379", "2389", "2399"],
        members={"meta2": {"horaemeta_client_port": 2399}},
        states=with_state(
            "meta2", runs={"horaemeta": {"client-urls": "http://0.0.0.0:2389,http://0.0.0.0:2379", "advertise-client-urls": "http://192.0.2.12:2389"}}
        ),
    ),
    LiveCase(
        "members excluded from a restore come back",
        {"live.member-identity": MEMBERS},
        ["they are 2 clusters", "meta1 and meta2; meta3", "systemctl disable --now horaemeta"],
        transform=lambda observation: replace(
            observation,
            leader=None,
            members=tuple(replace(member, etcd_leader="meta3" if member.host == "meta3" else "meta1") for member in observation.members),
        ),
    ),
    LiveCase(
        "keeper state directory and a data node port changed together",
        {"live.keeper-state": {"meta2"}, "live.left-behind": {"meta2"}},
        ["/var/lib/horaedb-shard-keeper", "shard_keeper_state_dir"],
        members={"meta2": {"shard_keeper_state_dir": "/srv/keeper"}},
        nodes={"db1": {"horaedb_http_port": 15440}},
    ),
    LiveCase(
        "another user of a member",
        {"live.user": {"meta3"}},
        ["horaemeta_user is tsdb", "belong to horaemeta"],
        members={"meta3": {"horaemeta_user": "tsdb"}},
    ),
    LiveCase(
        "another user of a node",
        {"live.user": {"db1"}},
        ["horaedb_user is tsdb", "ansible-playbook -i INVENTORY horaedb.cluster.move"],
        nodes={"db1": {"horaedb_user": "tsdb"}},
    ),
    LiveCase(
        "another data directory of a node",
        {"live.data-place": {"db2"}},
        ["Local /var/lib/horaedb", "Local /srv/horaedb", "horaedb_data_dir", "horaedb.cluster.move"],
        nodes={"db2": {"horaedb_data_dir": "/srv/horaedb"}},
    ),
    LiveCase(
        "all members empty, data nodes have data",
        {"data.members-empty": META},
        ["directory is empty", "db1, db2, db3", "horaedb.cluster.restore"],
        transform=all_down,
        states={**states(*MEMBERS, member_holds=False), **states(*NODES)},
    ),
    LiveCase(
        "a stopped cluster with another number of shards",
        {"live.fixed": META},
        ["horaemeta_default_cluster_shard_total", "back to 16"],
        transform=all_down,
        states={**states(), **states(*MEMBERS, runs={"horaemeta": {"default-cluster-shard-total": "16"}})},
    ),
    LiveCase(
        "a data node without its disk",
        {"data.node-empty": {"db2"}},
        ["/var/lib/horaedb/manifest", "horaedb.cluster.recover", "horaedb.cluster.replace_disk", "--limit db2"],
        transform=all_down,
        states={**states(), **states("db2", runs={}, missing_folders={"/var/lib/horaedb/manifest": True})},
    ),
    LiveCase(
        "a reinstalled data node without its disk",
        {"data.node-empty": {"db2"}},
        states={**states(), **states("db2", runs={}, missing_folders={"/var/lib/horaedb/manifest": False})},
    ),
    LiveCase(
        "no host has its disk",
        {"data.member-disk": META},
        ["/var/lib/horaemeta/etcd", "horaedb.cluster.destroy"],
        transform=all_down,
        states=states(member_holds=False, node_holds=False, runs={}, missing_folders={"/var/lib/horaemeta/etcd": True}),
    ),
    LiveCase(
        "stopped cluster, one empty member, one data node has data",
        {"data.members-empty": {"meta3"}},
        [
            "meta1, meta2",
            "ansible-playbook -i INVENTORY horaedb.cluster.start --limit '!meta3'.",
            "ansible-playbook -i INVENTORY horaedb.cluster.replace_member -e horaemeta_replace=meta3.",
        ],
        transform=all_down,
        states={**states(), **states("meta3", member_holds=False), **states("db1", "db3", node_holds=False)},
    ),
    LiveCase(
        "most members empty, data nodes have data",
        {"data.members-empty": {"meta2", "meta3"}},
        ["directory is empty", "db1, db2, db3", "horaedb.cluster.restore"],
        transform=all_down,
        states={**states(), **states("meta2", "meta3", member_holds=False)},
    ),
    LiveCase(
        "fresh hosts, --limit excludes a data node",
        {"bootstrap.partial": {"db3"}},
        ["--limit"],
        transform=all_down,
        states=states("meta1", "meta2", "meta3", "db1", "db2", member_holds=False, node_holds=False),
    ),
    LiveCase(
        "fresh hosts, and --limit to the members",
        {"bootstrap.partial": DB},
        transform=all_down,
        states=states(*MEMBERS, member_holds=False),
    ),
    LiveCase("stopped cluster, --limit to a data node", {"bootstrap.partial": META | {"db2", "db3"}}, transform=all_down, states=states("db1")),
    LiveCase(
        "stopped cluster, --limit to two members, one is empty",
        {"bootstrap.partial": {"meta3"} | DB},
        transform=all_down,
        states={**states("meta1"), **states("meta2", member_holds=False)},
    ),
    LiveCase(
        "two names for one member's machine",
        {"machine.twice": {"meta1", "meta2"}},
        ["ansible_host"],
        states={**states(), **states("meta1", "meta2", machine="m", boot="b")},
    ),
    LiveCase(
        "two names for one node's machine",
        {"machine.twice": {"db1", "db3"}},
        states={**states(), **states("db1", "db3", machine="m", boot="b")},
    ),
    LiveCase(
        "shared log directory owned by an unrelated user",
        {"paths.owner": {"db1"}},
        ["/var/log/horaedb", "tomcat"],
        states=with_directory("tomcat", runs=WITHOUT_PROXY["db1"]),
        nodes={"db1": {"meta_proxy_log_dir": "/var/log/horaedb"}},
    ),
]

ACCEPTED = [
    LiveCase("logs are linked to a home directory", {}, states=with_state("db1", links={"/var/log/horaedb": (True, "/home/logs")})),
    LiveCase("installed daemon with a broken link", {}, states=with_state("db1", links={"/var/lib/horaedb": (False, "/srv/data")}, installed=["horaedb"])),
    LiveCase("the running cluster matches the inventory", {}),
    LiveCase("an empty directory owned by an administrator", {}, states=with_directory("ops", filled=False)),
    LiveCase(
        "shared log directory owned by the proxy's user",
        {},
        states=with_directory("horaedb-proxy", runs=WITHOUT_PROXY["db1"]),
        nodes={"db1": {"meta_proxy_log_dir": "/var/log/horaedb"}},
    ),
    LiveCase("a link to another disk", {}, states=with_directory("horaedb", real="/data/horaedb")),
    LiveCase(
        "directories with trailing or redundant slashes",
        {},
        members={"*": {"horaemeta_data_dir": "/var/lib//horaemeta/", "horaemeta_log_dir": "/var/log/horaemeta/", "horaemeta_install_dir": "/opt/./horaemeta"}},
        nodes={"*": {"horaedb_data_dir": "/var/lib/horaedb/", "horaedb_log_dir": "/var/log/horaedb/"}},
    ),
    LiveCase("a matching cluster without a record", {}, transform=with_cluster(record=None)),
    LiveCase("a node's shards are forgotten, with a record", {}, transform=with_cluster(view=view_without(DB2))),
    LiveCase("a node's shards are forgotten, without a record", {}, transform=with_cluster(view=view_without(DB2), record=None)),
    LiveCase("all shards are forgotten, without a record", {}, transform=with_cluster(view={}, record=None)),
    LiveCase("static, node added before initialization", {}, transform=with_cluster(view={}, record=None), members={"*": {NODE_COUNT: 3}}, nodes=DB4),
    LiveCase("dynamic, node added", {}, transform=with_entry(topology_type="dynamic"), members=DYNAMIC, nodes={"*": REMOTE, **DB4}, states=REMOTE_STATES),
    LiveCase(
        "dynamic, node added with the original node count",
        {},
        transform=with_entry(topology_type="dynamic"),
        states=REMOTE_STATES,
        members={"*": {"horaemeta_topology_type": "dynamic", NODE_COUNT: 3}},
        nodes={"*": REMOTE, **DB4},
    ),
    LiveCase(
        "dynamic, node removed", {}, transform=with_entry(topology_type="dynamic"), members=DYNAMIC, nodes={"*": REMOTE, "db3": None}, states=REMOTE_STATES
    ),
    *(
        LiveCase(
            "an empty listed member that never started: " + reason,
            {},
            transform=with_etcd_members(EtcdMember(2, name, False, ("http://192.0.2.13:2380",))),
            states=with_state("meta3", member_holds=False),
        )
        for reason, name in (("added later", ""), ("absent at bootstrap", "meta3"))
    ),
    LiveCase("the cluster's entry can't be read", {}, transform=with_cluster(entry=None, view=None, record=None)),
    LiveCase(
        "no member list during an election",
        {},
        transform=lambda observation: replace(observation, leader=None, cluster=None, etcd_members=None),
    ),
    LiveCase("all hosts are fresh", {}, transform=all_down, states=states(member_holds=False, node_holds=False)),
    LiveCase(
        "an interrupted bootstrap, only one member has data",
        {},
        transform=all_down,
        states={**states(member_holds=False, node_holds=False), "meta1": state("meta1")},
    ),
    LiveCase("stopped cluster, all hosts have data", {}, transform=all_down),
    LiveCase("stopped cluster, --limit to one member", {}, transform=all_down, states=states("meta2")),
    LiveCase("running cluster, --limit to one host", {}, states=states("db2")),
    LiveCase("stopped cluster without host states", {}, transform=all_down, states={}),
    LiveCase("cloned machines with one machine id and different boot ids", {}, states=states(machine="m")),
    LiveCase(
        "a node without data may be started with another user, on another directory",
        {},
        states=with_state("db2", runs={}),
        nodes={"db2": {"horaedb_user": "tsdb", "horaedb_data_dir": "/srv/horaedb"}},
    ),
    LiveCase("another HTTP port of the data nodes", {}, nodes={"*": {"horaedb_http_port": 5441}}),
    LiveCase("hosts without machine and boot ids", {}, states=states(machine="", boot="")),
]
