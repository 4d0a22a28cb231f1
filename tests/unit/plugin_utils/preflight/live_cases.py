"""Conflicts between the inventory and the running cluster or the data on disk, one case per difference."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import (
    ClusterStatus,
    MemberStatus,
    NodeStatus,
    Observation,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.downtime import Downtime
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, registry
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState, with_former_places

from tests.unit.helpers.model_inventory import CLUSTER, DB, MEMBERS, META, NODES, REMOTE, Case, Changes, good

COUNT = "horaemeta_default_cluster_node_count"
# The inventory's addresses, in the order in which the shards were spread: 3 + 3 + 2.
DB1, DB2, DB3 = ("%s:8831" % NODES[host]["ansible_host"] for host in ("db1", "db2", "db3"))
VIEW = {shard: ((DB1, DB2, DB3)[shard % 3],) for shard in range(8)}
RECORD = Assignment("defaultCluster", "static", {shard: names[0] for shard, names in VIEW.items()}, (DB1, DB2, DB3))

_LOCAL = {
    table + key: value
    for table in ("analytic.wal.", "analytic.storage.object_store.")
    for key, value in (("type", "Local"), ("data_dir", "/var/lib/horaedb"))
}
# The settings that the daemons of the good inventory were started with.
RUNS: dict[str, dict[str, dict[str, str]]] = {
    **{
        member.host: {
            "horaemeta": {
                **{"user": "horaemeta", "http-port": "8080", "data-dir": member.data_dir},
                **{"install_dir": "/opt/horaemeta", "log_dir": "/var/log/horaemeta"},
                **{"default-cluster-name": member.cluster_name, "storage-root-path": member.root_path},
                **{"client-urls": "http://0.0.0.0:2379", "advertise-client-urls": member.client_url, "advertise-peer-urls": member.peer_url},
            },
            "horaedb-shard-keeper": {"active": "yes", "state_dir": "/var/lib/horaedb-shard-keeper"},
        }
        for member in good().members
    },
    **{
        node.host: {
            "horaedb": {
                **{"user": "horaedb", "server.http_port": "5440", "node.addr": node.server_addr, "server.grpc_port": "8831"},
                **{"install_dir": "/opt/horaedb", "log_dir": "/var/log/horaedb", **_LOCAL},
            },
            "horaedb-meta-proxy": {"active": "yes", "install_dir": "/opt/horaedb-meta-proxy", "log_dir": "/var/log/horaedb-meta-proxy"},
        }
        for node in good().nodes
    },
}
WITHOUT_PROXY = {host: {"horaedb": RUNS[host]["horaedb"]} for host in NODES}
See = Callable[[Observation], Observation]
States = Mapping[str, HostState]


def state(host: str, **values: Any) -> HostState:
    usual: dict[str, Any] = {
        "uid": 0,
        "architecture": "x86_64",
        "machine": "machine-of-" + host,
        "boot": "boot-of-" + host,
        "systemd": 252,
        "python": (3, 11),
        "member_holds": host.startswith("meta"),
        "node_holds": host.startswith("db"),
        "runs": RUNS.get(host, {}),
    }
    return HostState(host=host, **{**usual, **values})


def states(*hosts: str, **values: Any) -> dict[str, HostState]:
    """Return the states of hosts that hold their daemon's data, unless `values` override that."""
    return {host: state(host, **values) for host in (hosts or (*MEMBERS, *NODES))}


def runs(looked: States) -> dict[str, Mapping[str, Mapping[str, str]]]:
    """Return the running configuration of each host, in the format of with_former_places()."""
    return {host: host_state.runs for host, host_state in looked.items()}


def living() -> Observation:
    """Return a running cluster that matches the good inventory: three members led by meta1, three data nodes and a record."""
    topology = good()
    return Observation(
        members=tuple(MemberStatus(m.host, True, True, "meta1", "meta1", False) for m in topology.members),
        nodes=tuple(NodeStatus(n.host, True, True, True) for n in topology.nodes),
        leader="meta1",
        etcd_members=tuple(EtcdMember(i, m.name, False, (m.peer_url,), (m.client_url,)) for i, m in enumerate(topology.members)),
        cluster=ClusterStatus(
            names=("defaultCluster",),
            entry=ClusterEntry("defaultCluster", 3, 8, "static", 4294967295),
            view=VIEW,
            record=RECORD,
            record_revision=7,
        ),
    )


def silent(_seen: Observation) -> Observation:
    """Return an observation in which no daemon responds, as on new hosts or in a stopped cluster."""
    return Observation(tuple(MemberStatus(host) for host in MEMBERS), tuple(NodeStatus(host) for host in NODES))


def same(seen: Observation) -> Observation:
    return seen


def entry(**values: Any) -> See:
    def see(seen: Observation) -> Observation:
        assert seen.cluster and seen.cluster.entry
        return replace(seen, cluster=replace(seen.cluster, entry=replace(seen.cluster.entry, **values)))

    return see


def cluster(**values: Any) -> See:
    def see(seen: Observation) -> Observation:
        assert seen.cluster
        return replace(seen, cluster=replace(seen.cluster, **values))

    return see


def both(first: See, second: See) -> See:
    return lambda seen: second(first(seen))


def listed(*changed: EtcdMember) -> See:
    """Replace entries in etcd's member list, or add them if their id is new."""

    def see(seen: Observation) -> Observation:
        by_id = {member.id: member for member in (*(seen.etcd_members or ()), *changed)}
        return replace(seen, etcd_members=tuple(by_id.values()))

    return see


def without(name: str) -> dict[int, tuple[str, ...]]:
    return {shard: names for shard, names in VIEW.items() if name not in names}


@dataclass(frozen=True)
class LiveCase:
    """A healthy running cluster modified by `see`, with inventory changes and host states."""

    name: str
    found: Mapping[str, Iterable[str]]
    words: Sequence[str] = ()
    see: See = same
    states: States = field(default_factory=states)
    members: Changes = field(default_factory=dict)
    nodes: Changes = field(default_factory=dict)

    def __str__(self) -> str:
        return self.name

    def judged(self) -> list[Finding]:
        built = Case(self.name, {}, members=self.members, nodes=self.nodes).built()
        assert built.unreadable == []
        return model_rules.findings(registry.RUNNING, with_former_places(built.topology, runs(self.states)), self.see(living()), self.states)


DYNAMIC: Changes = {"*": {"horaemeta_topology_type": "dynamic"}}
ON_REMOTE = {
    **states(*MEMBERS),
    **states(*NODES, runs={"horaedb": {"analytic.storage.object_store.type": "S3", "analytic.wal.type": "Kafka"}}),
}
DB4: Changes = {"db4": {"ansible_host": "192.0.2.24"}}

def somewhere(owner: str, filled: bool = True, real: str = "/var/log/horaedb", path: str = "/var/log/horaedb") -> States:
    return {**states(), "db1": state("db1", places={path: (owner, filled, real)})}


CASES = [
    LiveCase("somebody else's logs", {"paths.owner": {"db1"}}, ["/var/log/horaedb", "belongs to postgres", "horaedb_log_dir"], states=somewhere("postgres")),
    LiveCase("a disk of before the host was installed anew", {"paths.owner": {"db1"}}, ["the user id 998", "chown -R horaedb"], states=somewhere("998")),
    LiveCase("a disk with others' directories", {"paths.owner": {"db1"}}, ["belongs to root", "horaedb_log_dir"], states=somewhere("root")),
    LiveCase("a link to the system's", {"paths.owner": {"db1"}}, ["a link to /var/lib"], states=somewhere("root", False, "/var/lib")),
    LiveCase(
        "a planned downtime",
        {"live.downtime": ["db2"]},
        ["since 2026-11-24T10:00:00Z", "by ann", "ansible-playbook -i INVENTORY horaedb.cluster.downtime -e horaedb_downtime=end --limit db2"],
        see=cluster(downtimes={"db2": Downtime("2026-11-24T10:00:00Z", "ann")}),
    ),
    LiveCase(
        "a data node that was renamed in its downtime",
        {"live.downtime": ["old2"]},
        ["rename", "--limit old2"],
        see=cluster(downtimes={"old2": Downtime("2026-11-24T10:00:00Z", "ann")}),
    ),
    LiveCase("another node count", {"live.node-count": CLUSTER}, ["2", "3", COUNT], see=entry(min_node_count=2)),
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
        "a repair that was cut off",
        {"live.topology-type": CLUSTER},
        ["a shard repair was interrupted", "horaedb.cluster.repair", "Don't restart any member"],
        see=entry(topology_type="dynamic"),
    ),
    LiveCase(
        "dynamic, and no record says that it ever was static",
        {"live.topology-type": CLUSTER},
        ["dynamic", "static", "horaemeta_topology_type"],
        see=both(entry(topology_type="dynamic"), cluster(record=None)),
    ),
    LiveCase(
        "a node more, static",
        {"live.nodes-added": {"db4"}},
        ["192.0.2.24:8831", DB1, DB2, DB3, "horaedb"],
        members={"*": {COUNT: 3}},
        nodes=DB4,
    ),
    LiveCase(
        "a node more, static, no record but the view is whole",
        {"live.nodes-added": {"db4"}},
        ["192.0.2.24:8831", "forgotten"],
        see=cluster(record=None),
        members={"*": {COUNT: 3}},
        nodes=DB4,
    ),
    LiveCase(
        "a node more, static, and its count with it",
        {"live.nodes-added": {"db4"}, "live.node-count": CLUSTER},
        nodes=DB4,
    ),
    LiveCase(
        "a node more, static, while the record knows a forgotten one",
        {"live.nodes-added": {"db4"}},
        see=cluster(view=without(DB2)),
        members={"*": {COUNT: 3}},
        nodes=DB4,
    ),
    LiveCase(
        "a node less, static",
        {"live.nodes-removed": CLUSTER},
        [DB3, "horaedb_server_addr", "horaedb_grpc_port"],
        members={"*": {COUNT: 3}},
        nodes={"db3": None},
    ),
    LiveCase(
        "a node less, static, without a record",
        {"live.nodes-removed": CLUSTER},
        [DB3],
        see=cluster(record=None),
        members={"*": {COUNT: 3}},
        nodes={"db3": None},
    ),
    LiveCase(
        "a node less, static, whose shards are forgotten too",
        {"live.nodes-removed": CLUSTER},
        [DB3],
        see=cluster(view=without(DB3)),
        members={"*": {COUNT: 3}},
        nodes={"db3": None},
    ),
    LiveCase(
        "a new machine under a node's name, which is another node",
        {"live.nodes-added": {"db2"}, "live.nodes-removed": CLUSTER},
        ["192.0.2.99:8831", "db2"],
        nodes={"db2": {"ansible_host": "192.0.2.99"}},
        states={**states(), "db2": state("db2", runs={}, node_holds=False)},
    ),
    LiveCase(
        "a node that runs with another address and port",
        {"live.node-name": {"db2"}},
        [DB2, "192.0.2.99:8832", "horaedb_address", "horaedb_server_addr", "horaedb_grpc_port", "horaedb.cluster.move"],
        nodes={"db2": {"ansible_host": "192.0.2.99", "horaedb_grpc_port": 8832}},
    ),
    LiveCase(
        "a member that the others know at another port",
        {"live.member-address": {"meta2"}},
        ["http://192.0.2.12:2380", "http://192.0.2.12:2390", "horaemeta_address", "horaemeta_peer_port", "horaedb.cluster.move"],
        members={"meta2": {"horaemeta_peer_port": 2390}},
    ),
    LiveCase(
        "another root path under a cluster",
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
        "a member more",
        {"live.member-added": {"meta4"}},
        ["http://192.0.2.14:2380", "http://192.0.2.11:2380", "horaemeta"],
        members={"meta4": {"ansible_host": "192.0.2.14"}},
    ),
    LiveCase("a member less", {"live.member-removed": CLUSTER}, ["meta3", "http://192.0.2.13:2380"], members={"meta3": None}),
    LiveCase(
        "a member that was added by hand and never started",
        {"live.member-removed": CLUSTER},
        ["without a name", "http://192.0.2.14:2380"],
        see=listed(EtcdMember(9, "", True, ("http://192.0.2.14:2380",))),
    ),
    LiveCase(
        "a living cluster's member lost its disk",
        {"live.member-empty": {"meta2"}},
        ["/var/lib/horaemeta/etcd", "horaemeta_replace=meta2"],
        states={**states(), "meta2": state("meta2", member_holds=False)},
    ),
    LiveCase(
        "a living cluster's member lost its disk, and its directory has a slash at its end",
        {"live.member-empty": {"meta2"}},
        ["/var/lib/horaemeta/etcd"],
        states={**states(), "meta2": state("meta2", member_holds=False)},
        members={"*": {"horaemeta_data_dir": "/var/lib/horaemeta/"}},
    ),
    LiveCase(
        "a member has another one's disk",
        {"live.member-identity": {"meta2"}},
        ["/var/lib/horaemeta", "(meta3)", "horaedb.cluster.replace_member -e horaemeta_replace=meta2"],
        states={**states(), "meta2": state("meta2", member_id=next(one.id for one in living().etcd_members or () if one.name == "meta3"))},
    ),
    LiveCase("another HTTP port of the members", {}, [], members={"*": {"horaemeta_http_port": 8081}}),
    LiveCase(
        "a former client port that something else wants at once",
        {"live.ports": {"meta2"}},
        ["horaemeta_http_port is 2379", "still has as horaemeta_client_port", "Change horaemeta_client_port first"],
        members={"meta2": {"horaemeta_client_port": 2389, "horaemeta_http_port": 2379}},
        states={**states(), "meta2": state("meta2", runs={"horaemeta": {"advertise-client-urls": "http://192.0.2.12:2379"}})},
    ),
    LiveCase(
        "a former HTTP port that the keeper wants at once",
        {"live.ports": {"meta2"}},
        ["shard_keeper_port is 8080", "horaemeta_http_port first"],
        members={"meta2": {"horaemeta_http_port": 8081, "shard_keeper_port": 8080}},
    ),
    LiveCase(
        "a third client port before the second one is everywhere",
        {"live.ports": {"meta2"}},
        ["2379", "2389", "2399"],
        members={"meta2": {"horaemeta_client_port": 2399}},
        states={
            **states(),
            "meta2": state(
                "meta2",
                runs={"horaemeta": {"client-urls": "http://0.0.0.0:2389,http://0.0.0.0:2379", "advertise-client-urls": "http://192.0.2.12:2389"}},
            ),
        },
    ),
    LiveCase(
        "members that come back after a restore without them",
        {"live.member-identity": MEMBERS},
        ["they are 2 clusters", "meta1 and meta2; meta3", "systemctl disable --now horaemeta"],
        see=lambda seen: replace(
            seen, leader=None, members=tuple(replace(one, etcd_leader="meta3" if one.host == "meta3" else "meta1") for one in seen.members)
        ),
    ),
    LiveCase(
        "the keeper's notes of former ports, and another port",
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
        "all members empty under nodes with data",
        {"data.members-empty": META},
        ["directory is empty", "db1, db2, db3", "horaedb.cluster.restore"],
        see=silent,
        states={**states(*MEMBERS, member_holds=False), **states(*NODES)},
    ),
    LiveCase(
        "one member empty under one node with data, nothing lives",
        {"data.members-empty": {"meta3"}},
        [
            "meta1, meta2",
            "ansible-playbook -i INVENTORY horaedb.cluster.start --limit '!meta3'.",
            "ansible-playbook -i INVENTORY horaedb.cluster.replace_member -e horaemeta_replace=meta3.",
        ],
        see=silent,
        states={**states(), **states("meta3", member_holds=False), **states("db1", "db3", node_holds=False)},
    ),
    LiveCase(
        "most members empty under nodes with data",
        {"data.members-empty": {"meta2", "meta3"}},
        ["directory is empty", "db1, db2, db3", "horaedb.cluster.restore"],
        see=silent,
        states={**states(), **states("meta2", "meta3", member_holds=False)},
    ),
    LiveCase(
        "fresh hosts, and --limit leaves one out",
        {"bootstrap.partial": {"db3"}},
        ["--limit"],
        see=silent,
        states=states("meta1", "meta2", "meta3", "db1", "db2", member_holds=False, node_holds=False),
    ),
    LiveCase(
        "fresh hosts, and --limit to the members",
        {"bootstrap.partial": DB},
        see=silent,
        states=states(*MEMBERS, member_holds=False),
    ),
    LiveCase("nothing lives, and --limit to a node", {"bootstrap.partial": META | {"db2", "db3"}}, see=silent, states=states("db1")),
    LiveCase(
        "nothing lives, one of two members is empty, and the nodes can't be seen",
        {"bootstrap.partial": {"meta3"} | DB},
        see=silent,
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
        "a directory of a stranger's that two daemons are to share for their logs",
        {"paths.owner": {"db1"}},
        ["/var/log/horaedb", "tomcat"],
        states={**states(), "db1": state("db1", runs=WITHOUT_PROXY["db1"], places={"/var/log/horaedb": ("tomcat", True, "/var/log/horaedb")})},
        nodes={"db1": {"meta_proxy_log_dir": "/var/log/horaedb"}},
    ),
]

ACCEPTED = [
    LiveCase("the living cluster is what is asked for", {}),
    LiveCase("an empty directory of the administrator's", {}, states=somewhere("ops", filled=False)),
    LiveCase(
        "a directory that two daemons share for their logs, and the other one's user has",
        {},
        states={**states(), "db1": state("db1", runs=WITHOUT_PROXY["db1"], places={"/var/log/horaedb": ("horaedb-proxy", True, "/var/log/horaedb")})},
        nodes={"db1": {"meta_proxy_log_dir": "/var/log/horaedb"}},
    ),
    LiveCase("a link to another disk", {}, states=somewhere("horaedb", real="/data/horaedb")),
    LiveCase(
        "directories with a slash at their end",
        {},
        members={"*": {"horaemeta_data_dir": "/var/lib//horaemeta/", "horaemeta_log_dir": "/var/log/horaemeta/", "horaemeta_install_dir": "/opt/./horaemeta"}},
        nodes={"*": {"horaedb_data_dir": "/var/lib/horaedb/", "horaedb_log_dir": "/var/log/horaedb/"}},
    ),
    LiveCase("the same without a record", {}, see=cluster(record=None)),
    LiveCase("a node's shards are forgotten, and the record knows it", {}, see=cluster(view=without(DB2))),
    LiveCase("a node's shards are forgotten, and no record tells", {}, see=cluster(view=without(DB2), record=None)),
    LiveCase("every shard is forgotten, and no record tells", {}, see=cluster(view={}, record=None)),
    LiveCase(
        "static, but not yet initialised: nodes may come", {}, see=cluster(view={}, record=None), members={"*": {COUNT: 3}}, nodes=DB4
    ),
    LiveCase("dynamic grows", {}, see=entry(topology_type="dynamic"), members=DYNAMIC, nodes={"*": REMOTE, **DB4}, states=ON_REMOTE),
    LiveCase(
        "dynamic grows, with the count that made it",
        {},
        see=entry(topology_type="dynamic"),
        states=ON_REMOTE,
        members={"*": {"horaemeta_topology_type": "dynamic", COUNT: 3}},
        nodes={"*": REMOTE, **DB4},
    ),
    LiveCase("dynamic shrinks", {}, see=entry(topology_type="dynamic"), members=DYNAMIC, nodes={"*": REMOTE, "db3": None}, states=ON_REMOTE),
    *(
        LiveCase(
            "a member in the list that never started, and is empty: " + how,
            {},
            see=listed(EtcdMember(2, name, False, ("http://192.0.2.13:2380",))),
            states={**states(), "meta3": state("meta3", member_holds=False)},
        )
        for how, name in (("added later", ""), ("not yet there when the others made the cluster", "meta3"))
    ),
    LiveCase("the cluster's entry can't be read", {}, see=cluster(entry=None, view=None, record=None)),
    LiveCase(
        "an election: the members can't be asked for the list",
        {},
        see=lambda seen: replace(seen, leader=None, cluster=None, etcd_members=None),
    ),
    LiveCase("fresh hosts, all of them", {}, see=silent, states=states(member_holds=False, node_holds=False)),
    LiveCase(
        "an interrupted bootstrap: one member holds something, no node does",
        {},
        see=silent,
        states={**states(member_holds=False, node_holds=False), "meta1": state("meta1")},
    ),
    LiveCase("a cluster that is down as a whole, data everywhere", {}, see=silent),
    LiveCase("a member of a cluster that is down, alone", {}, see=silent, states=states("meta2")),
    LiveCase("a living cluster, and --limit to one host", {}, states=states("db2")),
    LiveCase("nothing lives, and nobody looked at the hosts", {}, see=silent, states={}),
    LiveCase("machines cloned from one disk: one machine id, booted apart", {}, states=states(machine="m")),
    LiveCase(
        "a node without data may be started with another user, on another directory",
        {},
        states={**states(), "db2": state("db2", runs={})},
        nodes={"db2": {"horaedb_user": "tsdb", "horaedb_data_dir": "/srv/horaedb"}},
    ),
    LiveCase("another HTTP port of the data nodes, which roll", {}, nodes={"*": {"horaedb_http_port": 5441}}),
    LiveCase("hosts that don't tell who they are", {}, states=states(machine="", boot="")),
]
