"""The topology is derived from the inventory once, and passes through Jinja and JSON without loss."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.helpers.model_inventory import MEMBERS, NODES, REMOTE, Case, good

texts = st.text(alphabet='ab:/.-é\n"\\\x00', max_size=12)
ports = st.integers(-1, 65535)
by_type = {
    "int": ports,
    "bool": st.booleans(),
    "str": texts,
    "Tuple[str, ...]": st.lists(texts, max_size=3).map(tuple),
    "Mapping[str, int]": st.dictionaries(texts, ports, max_size=3),
    "Mapping[str, str]": st.dictionaries(texts, texts, max_size=3),
    "Mapping[str, Any]": st.dictionaries(texts, texts | ports | st.booleans() | st.lists(texts, max_size=2), max_size=3),
}
members, nodes = (st.builds(kind, **{name: by_type[type_] for name, type_ in kind.__annotations__.items()}) for kind in (Member, Node))
topologies = st.builds(
    Topology,
    cluster=texts,
    topology_type=texts,
    shard_total=ports,
    node_count=ports,
    root_path=texts,
    meta_endpoint=texts,
    proxy_port=ports,
    members=st.lists(members, max_size=3).map(tuple),
    nodes=st.lists(nodes, max_size=3).map(tuple),
)


def topology_with(**changes) -> Topology:
    return Case("", {}, **changes).built().topology


@given(topologies)
def test_round_trip_through_json(topology: Topology) -> None:
    assert Topology.from_dict(json.loads(json.dumps(topology.to_dict()))) == topology


@pytest.mark.parametrize("level", ["topology", "members", "nodes"])
def test_a_dict_of_another_release_is_refused(level: str) -> None:
    """A module and an action of different releases must not silently read half of each other's model."""
    data = good().to_dict()
    target = data if level == "topology" else data[level][0]
    with pytest.raises(TypeError):
        target["new"] = 1
        Topology.from_dict(data)
    del target["new"]
    with pytest.raises((TypeError, KeyError)):
        del target[next(iter(target))]
        Topology.from_dict(data)


def test_everything_is_derived_from_the_inventory() -> None:
    topology = good()
    assert topology.initial_cluster == "meta1=http://192.0.2.11:2380,meta2=http://192.0.2.12:2380,meta3=http://192.0.2.13:2380"
    assert topology.hosts == (*MEMBERS, *NODES)
    assert topology.quorum == 2
    assert topology.node_count == 3
    assert [node.name for node in topology.nodes] == ["192.0.2.21:8831", "192.0.2.22:8831", "192.0.2.23:8831"]
    assert {node.etcd_addrs for node in topology.nodes} == {("127.0.0.2:12379",)}
    assert {node.meta_addr for node in topology.nodes} == {"http://127.0.0.1:12379"}
    member, node = topology.member("meta2"), topology.node("db2")
    assert member and (member.api.url, member.etcd.url) == ("http://192.0.2.12:8080", "http://192.0.2.12:2379")
    assert node and node.http.url == "http://192.0.2.22:5440"
    assert topology.node_named("192.0.2.22:8831") == node
    assert topology.member("db2") is topology.node("meta2") is topology.node_named("192.0.2.22:5440") is None


@pytest.mark.parametrize(("members", "quorum"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)])
def test_the_quorum_is_a_majority_of_the_members(members: int, quorum: int) -> None:
    hosts = {"m%d" % n: {"ansible_host": "192.0.2.%d" % n} for n in range(members)}
    assert topology_with(start=(hosts, NODES)).quorum == quorum


@pytest.mark.parametrize(
    ("variables", "count"),
    [
        ({}, 3),
        ({"horaemeta_default_cluster_node_count": 5}, 5),
        ({"horaemeta_default_cluster_node_count": 5, "horaemeta_settings": {"default-cluster-node-count": 6}}, 6),
        (
            {
                "horaemeta_settings": {"default-cluster-node-count": 6},
                "horaemeta_environment": {"DEFAULT_CLUSTER_NODE_COUNT": "7"},
            },
            7,
        ),
    ],
)
def test_precedence_is_environment_then_settings_then_variable_then_derived_value(variables: dict[str, object], count: int) -> None:
    topology = topology_with(members={"meta2": variables})
    assert [member.node_count for member in topology.members] == [3, count, 3]


def test_the_environment_of_a_data_node_overrides_its_settings() -> None:
    environment = {
        "HORAEDB_SERVER_ADDR": "db1.example.com",
        "HORAEMETA_SERVER_ADDR": "http://meta.example.com:2379",
        "ETCD_ADDRS": "a.example.com:2379, b.example.com:2379",
        "CLUSTER_NAME": "other",
    }
    settings = {
        "node": {"addr": "settings.example.com"},
        "cluster_deployment": {
            "meta_client": {"meta_addr": "http://settings.example.com:1", "cluster_name": "settings"},
            "etcd_client": {"server_addrs": ["settings.example.com:1"]},
        },
    }
    environment_and_settings = {"horaedb_environment": environment, "horaedb_settings": settings}
    first, second, third = topology_with(nodes={"db1": environment_and_settings, "db2": {"horaedb_settings": settings}}).nodes
    assert (first.name, first.meta_addr, first.cluster_name) == ("db1.example.com:8831", "http://meta.example.com:2379", "other")
    assert first.etcd_addrs == ("a.example.com:2379", "b.example.com:2379")
    assert (second.name, second.meta_addr, second.cluster_name) == (
        "settings.example.com:8831",
        "http://settings.example.com:1",
        "settings",
    )
    assert second.etcd_addrs == ("settings.example.com:1",)
    assert third.name == "192.0.2.23:8831"


def test_a_port_given_as_a_string_becomes_a_number() -> None:
    topology = topology_with(members={"*": {"horaemeta_http_port": " 8081 "}})
    assert {member.http_port for member in topology.members} == {8081}


def test_the_ports_of_a_member_follow_its_advertised_urls() -> None:
    """Other hosts connect to the port in the URL, so HoraeMeta has to use that port."""
    settings = {"advertise-client-urls": "http://meta1.example.com:3379", "advertise-peer-urls": "http://meta1.example.com:3380"}
    topology = topology_with(members={"meta1": {"horaemeta_settings": settings}})
    first = topology.members[0]
    assert (first.client_port, first.peer_port) == (3379, 3380)
    assert topology.initial_cluster.startswith("meta1=http://meta1.example.com:3380,")


VIP = "http://vip.example.com:2379"


@pytest.mark.parametrize(
    ("endpoint", "single_member_address", "cluster_address", "etcd_addresses"),
    [
        ("proxy", "http://192.0.2.10:2379", "http://127.0.0.1:12379", ["127.0.0.2:12379"]),
        ("direct", "http://192.0.2.10:2379", "http://192.0.2.11:2379", ["192.0.2.11:2379", "192.0.2.12:2379", "192.0.2.13:2379"]),
        (VIP, VIP, VIP, ["192.0.2.11:2379", "192.0.2.12:2379", "192.0.2.13:2379"]),
    ],
)
def test_horaedb_meta_endpoint_selects_the_meta_and_etcd_addresses(
    endpoint: str, single_member_address: str, cluster_address: str, etcd_addresses: list[str]
) -> None:
    """With one member a proxy would protect nothing.

    With several, HoraeDB loses its shard locks when a member's host fails, unless the proxy covers all members.
    """
    single_host = {"one": {"ansible_host": "192.0.2.10"}}
    change = {"*": {"horaedb_meta_endpoint": endpoint}}
    single_node = topology_with(start=(single_host, single_host), nodes=change).nodes[0]
    assert (single_node.meta_addr, single_node.etcd_addrs) == (single_member_address, ("192.0.2.10:2379",))
    node = topology_with(nodes=change).nodes[0]
    assert (node.meta_addr, node.etcd_addrs) == (cluster_address, tuple(etcd_addresses))


def test_local_storage_defaults_to_the_data_directory() -> None:
    """Local storage can set its own directory. Remote storage has no directory."""
    nodes = {
        "db1": {"horaedb_data_dir": "/srv/db"},
        "db2": {"horaedb_wal": {"type": "Local", "data_dir": "/fast/wal"}},
        "db3": REMOTE,
    }
    first, second, third = topology_with(nodes=nodes).nodes
    assert (first.store_dir, first.wal_dir) == ("/srv/db", "/srv/db")
    assert (second.store_dir, second.wal_dir) == ("/var/lib/horaedb", "/fast/wal")
    assert (third.store, third.store_dir, third.wal, third.wal_dir) == ("S3", "", "Kafka", "")


@pytest.mark.parametrize(
    ("store", "wal", "remote"), [("", "", False), ("Local", "RocksDB", False), ("S3", "Local", True), ("Local", "Kafka", True)]
)
def test_a_node_is_remote_if_its_store_or_wal_is_remote(store: str, wal: str, remote: bool) -> None:
    assert replace(good().nodes[0], store=store, wal=wal).remote is remote
