"""Observations and host states of a cluster that matches the valid inventory, and functions that modify them."""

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
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, registry
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState, with_former_places

from tests.unit.helpers.model_inventory import MEMBERS, NODES, Case, Changes, good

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
RUNNING_CONFIGS: dict[str, dict[str, dict[str, str]]] = {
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
WITHOUT_PROXY = {host: {"horaedb": RUNNING_CONFIGS[host]["horaedb"]} for host in NODES}
Transform = Callable[[Observation], Observation]
States = Mapping[str, HostState]


def state(host: str, **values: Any) -> HostState:
    default_values: dict[str, Any] = {
        "uid": 0,
        "architecture": "x86_64",
        "machine": "machine-of-" + host,
        "boot": "boot-of-" + host,
        "systemd": 252,
        "python": (3, 11),
        "member_holds": host.startswith("meta"),
        "node_holds": host.startswith("db"),
        "runs": RUNNING_CONFIGS.get(host, {}),
    }
    return HostState(host=host, **{**default_values, **values})


def states(*hosts: str, **values: Any) -> dict[str, HostState]:
    """Return the states of hosts that hold their daemon's data, unless `values` override that."""
    return {host: state(host, **values) for host in (hosts or (*MEMBERS, *NODES))}


def running_configs(host_states: States) -> dict[str, Mapping[str, Mapping[str, str]]]:
    """Return the running configuration of each host, in the format of with_former_places()."""
    return {host: host_state.runs for host, host_state in host_states.items()}


def running_cluster() -> Observation:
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


def all_down(_observation: Observation) -> Observation:
    """Return an observation in which no daemon responds, as on new hosts or in a stopped cluster."""
    return Observation(tuple(MemberStatus(host) for host in MEMBERS), tuple(NodeStatus(host) for host in NODES))


def unchanged(observation: Observation) -> Observation:
    return observation


def with_entry(**values: Any) -> Transform:
    def transform(observation: Observation) -> Observation:
        assert observation.cluster and observation.cluster.entry
        return replace(observation, cluster=replace(observation.cluster, entry=replace(observation.cluster.entry, **values)))

    return transform


def with_cluster(**values: Any) -> Transform:
    def transform(observation: Observation) -> Observation:
        assert observation.cluster
        return replace(observation, cluster=replace(observation.cluster, **values))

    return transform


def chain(first: Transform, second: Transform) -> Transform:
    return lambda observation: second(first(observation))


def with_etcd_members(*changed: EtcdMember) -> Transform:
    """Replace entries in etcd's member list, or add them if their id is new."""

    def transform(observation: Observation) -> Observation:
        by_id = {member.id: member for member in (*(observation.etcd_members or ()), *changed)}
        return replace(observation, etcd_members=tuple(by_id.values()))

    return transform


def view_without(name: str) -> dict[int, tuple[str, ...]]:
    return {shard: names for shard, names in VIEW.items() if name not in names}


@dataclass(frozen=True)
class LiveCase:
    """A healthy running cluster modified by `transform`, with inventory changes and host states."""

    name: str
    found: Mapping[str, Iterable[str]]
    words: Sequence[str] = ()
    transform: Transform = unchanged
    states: States = field(default_factory=states)
    members: Changes = field(default_factory=dict)
    nodes: Changes = field(default_factory=dict)

    def __str__(self) -> str:
        return self.name

    def findings(self) -> list[Finding]:
        built = Case(self.name, {}, members=self.members, nodes=self.nodes).built()
        assert built.unreadable == []
        return model_rules.findings(
            registry.RUNNING, with_former_places(built.topology, running_configs(self.states)), self.transform(running_cluster()), self.states
        )
