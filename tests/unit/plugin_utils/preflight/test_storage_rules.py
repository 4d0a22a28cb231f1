"""Ownership of remote storage: the cases that each rule refuses, and the cases that must be accepted."""

from __future__ import annotations

import ast
import pathlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import directory_checks, object_store_checks, wal_checks
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, registry, storage_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.storage_rules import StorageFacts, claim, reported

from tests.unit.helpers.model_inventory import MEMBERS, NODES, good
from tests.unit.plugin_utils.preflight.live_cluster import all_down, running_cluster, states

ROOT = pathlib.Path(__file__).resolve().parents[4]
TOPOLOGY = good()
PLACE = "horaedb/production"
STORE = "S3 https://s3.example.com " + PLACE
EMPTY_RESULT = {"store": STORE, "wal": "Kafka k:9092", "holds": False, "owner": None, "topics": [], "kafka": "MkU3OE", "offset": 0.0, "findings": []}
FRESH_HOSTS = {**states(*MEMBERS, member_holds=False), **states(*NODES, node_holds=False)}


def storage_facts(observation: Any = None, hosts: Any = None, taken: str = "", **result_fields: Any) -> StorageFacts:
    """Return the facts of a new cluster, unless `observation` and `hosts` override them. All data nodes report the same result."""
    observation = all_down(running_cluster()) if observation is None else observation
    return StorageFacts(TOPOLOGY, observation, FRESH_HOSTS if hosts is None else hosts, {host: {**EMPTY_RESULT, **result_fields} for host in NODES}, taken)


def owner_mark(facts: StorageFacts) -> dict[str, Any]:
    written = claim(facts)
    assert written is not None
    return written


OWN_MARK = owner_mark(storage_facts())
FOREIGN_MARK = {"cluster": "defaultCluster", "members": {"http://198.51.100.1:2380": "0123456789abcdef"}}
# The same private addresses on other machines, as behind another NAT.
TWIN_MARK = dict(OWN_MARK, members=dict.fromkeys(OWN_MARK["members"], "0123456789abcdef"))
TOPICS = ["manifest_data_0", "manifest_meta_0", "wal_data_0", "wal_data_1", "wal_meta_0"]


def node_states(endpoint: str = "https://s3.example.com/", prefix: str = "production", kind: str = "S3") -> Any:
    """Return the host states of data nodes that run on this store."""
    store = {"type": kind, "endpoint": endpoint, "bucket": "horaedb", "prefix": prefix}
    config = {"analytic.storage.object_store." + key: value for key, value in store.items()}
    config["analytic.wal.kafka.client.boost_brokers"] = '["k:9092"]'
    return {host: replace(state, runs={"horaedb": config}) for host, state in states(*NODES).items()}


NODE_STATES = node_states()
# All member hosts were lost and rebuilt with the same addresses. The data nodes are still running.
REBUILT = {**states(*MEMBERS, member_holds=False), **NODE_STATES}
REBUILT_ELSEWHERE = {**REBUILT, **node_states("http://s3.example.org")}


def deployed(**result_fields: Any) -> StorageFacts:
    """Return the facts of a running cluster whose data nodes use the storage. It has the cluster's own mark, unless `owner` overrides that."""
    return storage_facts(running_cluster(), NODE_STATES, **{"owner": OWN_MARK, **result_fields})


def with_result_of(host: str, **result_fields: Any) -> StorageFacts:
    """Return the facts of a new cluster in which one data node reports another result."""
    facts = storage_facts()
    return replace(facts, tried={**facts.tried, host: {**EMPTY_RESULT, **result_fields}})


def members_only() -> Any:
    """Return members that have a leader but no data node yet, as when a role is used alone."""
    observation = running_cluster()
    return replace(observation, cluster=replace(observation.cluster, view={}, record=None))


def nodes_stopped() -> Any:
    """Return members that have a leader, with their data nodes stopped as after stop.yml."""
    observation = running_cluster()
    return replace(observation, nodes=tuple(replace(node, reachable=False) for node in observation.nodes))


def facts_with_new_nodes(*hosts: str, to_restart: tuple[str, ...] = ()) -> StorageFacts:
    """Return the facts of a running dynamic cluster that these data nodes are about to join."""
    new_nodes = tuple(replace(TOPOLOGY.nodes[0], host=host, server_addr="192.0.2.%d" % (20 + int(host[2:]))) for host in hosts)
    observation = running_cluster()
    assert observation.cluster and observation.cluster.record
    observation = replace(observation, cluster=replace(observation.cluster, record=replace(observation.cluster.record, to_restart=to_restart)))
    facts = storage_facts(observation, NODE_STATES, owner=OWN_MARK, holds=True, topics=TOPICS)
    return replace(
        facts,
        topology=replace(TOPOLOGY, topology_type="dynamic", nodes=(*TOPOLOGY.nodes, *new_nodes)),
        tried={**facts.tried, **dict.fromkeys(hosts, facts.tried["db1"])},
    )


@dataclass(frozen=True)
class Case:
    name: str
    facts: StorageFacts
    rules: Sequence[str] = ()
    words: Sequence[str] = ()

    def __str__(self) -> str:
        return self.name


BUCKET_FINDING = Finding("store.bucket", (), "no bucket.", "Make it.").to_dict()

REFUSED = [
    Case("the same finding on all nodes", storage_facts(findings=[BUCKET_FINDING]), ["store.bucket"], ["db1, db2, db3: no bucket. Make it."]),
    Case("a finding on one node", with_result_of("db1", findings=[BUCKET_FINDING]), ["store.bucket"], ["db1: no bucket."]),
    Case(
        "another prefix on one node",
        with_result_of("db2", store=STORE + "2"),
        ["store.differs"],
        ["%s on db1, db3" % STORE, "%s2 on db2" % STORE, "horaedb_object_store"],
    ),
    Case("other brokers on one node", with_result_of("db2", wal="Kafka j:9092"), ["wal.differs"], ["horaedb_wal"]),
    Case(
        "another cluster's mark",
        storage_facts(owner=FOREIGN_MARK),
        ["store.foreign"],
        [PLACE, "http://198.51.100.1:2380", "-e horaedb_cluster_take_storage=%s." % PLACE],
    ),
    Case("a foreign mark under a running cluster", storage_facts(running_cluster(), owner=FOREIGN_MARK, holds=True, topics=TOPICS), ["store.foreign"]),
    Case("a foreign mark while another location is taken over", storage_facts(owner=FOREIGN_MARK, taken="other/place"), ["store.foreign"]),
    Case("the same addresses on other machines", storage_facts(owner=TWIN_MARK), ["store.foreign"], ["http://192.0.2.11:2380"]),
    Case("the same addresses with data nodes on another store", storage_facts(hosts=REBUILT_ELSEWHERE, owner=TWIN_MARK, holds=True), ["store.foreign"]),
    Case(
        "own objects, members rebuilt on new hosts", storage_facts(hosts=REBUILT, owner=TWIN_MARK, holds=True), ["store.members-empty"], ["Restore HoraeMeta"]
    ),
    Case("a mark with another cluster name", storage_facts(owner=dict(OWN_MARK, cluster="mine")), ["store.foreign"], ["cluster mine"]),
    Case("a mark that can't be read", storage_facts(owner={"cluster": "?", "members": {}}), ["store.foreign"], ["unknown members"]),
    Case("objects without a mark", storage_facts(holds=True), ["store.used"], ["the cluster is new", PLACE, "-e horaedb_cluster_take_storage=%s." % PLACE]),
    Case("objects without a mark, only members run", storage_facts(members_only(), holds=True), ["store.used"]),
    Case(
        "an empty location for a running cluster",
        storage_facts(running_cluster(), topics=TOPICS),
        ["store.moved"],
        ["another place", PLACE, "Set horaedb_object_store back", "while the cluster is stopped"],
    ),
    Case(
        "a copy of the location in use",
        deployed(holds=True, store=STORE + "2"),
        ["store.copied"],
        [PLACE + "2 is a copy of %s," % PLACE, "horaedb.cluster.stop", "horaedb.cluster.site"],
    ),
    Case(
        "a copy of the location in use, for a new data node",
        storage_facts(running_cluster(), owner=OWN_MARK, holds=True, topics=TOPICS, store=STORE + "2"),
        ["store.copied"],
    ),
    Case(
        "a copy with an updated mark while the original is in use",
        deployed(owner=dict(OWN_MARK, place=PLACE + "2"), holds=True, store=STORE + "2"),
        ["store.copied"],
    ),
    Case(
        "other brokers for a new data node",
        storage_facts(running_cluster(), owner=OWN_MARK, wal="Kafka j:9092"),
        ["wal.moved"],
        ["on other brokers", "j:9092 have no topic"],
    ),
    Case("two data nodes that would join at once", facts_with_new_nodes("db4", "db5"), ["wal.joining"], ["db4, db5", "take db5 out of the group horaedb"]),
    Case(
        "a data node that would join while another one has to be restarted",
        facts_with_new_nodes("db4", to_restart=("192.0.2.21:8831",)),
        ["wal.joining"],
        ["db1", "db4", "group horaedb"],
    ),
    Case("other brokers for a running cluster", deployed(wal="Kafka j:9092"), ["wal.moved"], ["brokers k:9092", "j:9092 have no topic"]),
    Case("the brokers of another HoraeDB", deployed(wal="Kafka j:9092", topics=TOPICS, kafka="QkU3OE"), ["wal.moved"]),
    Case(
        "unmarked objects of another place",
        storage_facts(running_cluster(), NODE_STATES, holds=True, store=STORE + "2"),
        ["store.moved"],
        [" %s, and" % PLACE, PLACE + "2 doesn't"],
    ),
    Case(
        "the same names in an empty store elsewhere",
        storage_facts(running_cluster(), node_states("http://s3.example.org")),
        ["store.moved"],
        ["http://s3.example.org"],
    ),
    Case("own objects with empty members", storage_facts(owner=OWN_MARK, holds=True), ["store.members-empty"], ["meta1, meta2, meta3", "objects", "snapshot"]),
    Case(
        "own topics with empty members",
        storage_facts(owner=OWN_MARK, topics=TOPICS),
        ["store.members-empty"],
        ["has topics", PLACE + "/.horaedb-cluster-owner"],
    ),
    Case("existing HoraeDB topics", storage_facts(topics=TOPICS), ["wal.topics"], ["manifest_data_0", "and 1 more", "boost_brokers", "kafka-topics.sh"]),
    Case("existing topics, only members run", storage_facts(members_only(), topics=TOPICS[:1]), ["wal.topics"], ["(manifest_data_0)"]),
    Case("existing topics and a foreign mark", storage_facts(topics=TOPICS, owner=FOREIGN_MARK), ["store.foreign", "wal.topics"]),
    Case("a clock 12 s behind", with_result_of("db2", offset=-12.4), ["clock.apart"], ["+12 s on db1, db3; +0 s on db2", "time service"]),
]

ACCEPTED = [
    Case("empty storage", storage_facts()),
    Case("own mark from an interrupted run", storage_facts(owner=OWN_MARK)),
    Case("own mark and data of a running cluster", storage_facts(running_cluster(), owner=OWN_MARK, holds=True, topics=TOPICS)),
    Case("a running cluster without a mark", storage_facts(running_cluster(), holds=True, topics=TOPICS)),
    Case("a cluster that is down", storage_facts(hosts={**FRESH_HOSTS, **states(*MEMBERS)}, owner=OWN_MARK, holds=True, topics=TOPICS)),
    Case("a stopped cluster, --limit to one node", storage_facts(hosts=states("db1"), holds=True, topics=TOPICS)),
    Case("only members run after an interrupted site.yml", storage_facts(members_only(), owner=OWN_MARK, holds=True, topics=TOPICS)),
    Case("takeover from another cluster", storage_facts(owner=FOREIGN_MARK, taken=PLACE)),
    Case("takeover of unmarked objects", storage_facts(holds=True, taken=PLACE)),
    Case("the location in use, without a mark", storage_facts(running_cluster(), NODE_STATES)),
    Case("the same store under another name, without a mark", storage_facts(running_cluster(), node_states("http://s3.example.org"), holds=True)),
    Case(
        "an Aliyun endpoint without a scheme",
        storage_facts(running_cluster(), node_states("oss.example.com", kind="Aliyun"), store="Aliyun http://oss.example.com " + PLACE),
    ),
    Case("a bucket without a prefix", storage_facts(running_cluster(), node_states(prefix=""), store="S3 https://s3.example.com horaedb")),
    Case("a WAL changed from Kafka to OBKV", deployed(wal="Obkv http://o.example.com")),
    Case(
        "a marked copy while all data nodes are stopped",
        storage_facts(nodes_stopped(), NODE_STATES, owner=OWN_MARK, holds=True, topics=TOPICS, store=STORE + "2"),
    ),
    Case("takeover of a copy", deployed(holds=True, taken=PLACE + "2", store=STORE + "2")),
    Case("an old mark without a location", deployed(owner=dict(OWN_MARK, place=""), holds=True)),
    Case("a data node that joins", facts_with_new_nodes("db4")),
    Case("a returning data node while another node needs a restart", facts_with_new_nodes(to_restart=("192.0.2.21:8831",))),
    Case("own brokers under other names", deployed(wal="Kafka j:9092", topics=TOPICS)),
    Case("renamed brokers without a Kafka id", deployed(wal="Kafka j:9092", topics=TOPICS, kafka=None)),
    Case("renamed brokers and an old mark without a Kafka id", deployed(owner=dict(OWN_MARK, kafka=""), wal="Kafka j:9092", topics=TOPICS)),
    Case("recreated brokers", deployed(topics=TOPICS, kafka="QkU3OE")),
    Case("more brokers", deployed(wal="Kafka j:9092, k:9092")),
    Case("takeover of another location", storage_facts(running_cluster(), NODE_STATES, taken=PLACE + "2", store=STORE + "2")),
    Case(
        "one member was replaced",
        storage_facts(running_cluster(), owner=dict(OWN_MARK, members=dict(list(OWN_MARK["members"].items())[:1])), holds=True, topics=TOPICS),
    ),
    Case(
        "a mark without machine ids, as with --limit",
        storage_facts(running_cluster(), owner=dict(OWN_MARK, members=dict.fromkeys(OWN_MARK["members"], "")), topics=TOPICS),
    ),
    Case("no object store to mark", storage_facts(store="", holds=None)),
    Case("topics can't be listed", storage_facts(topics=None)),
    Case("clocks 9 s apart", with_result_of("db2", offset=9.0)),
]


def problems(facts: StorageFacts) -> list[Finding]:
    return reported(facts) + model_rules.findings(registry.STORAGE, facts)


@pytest.mark.parametrize("case", REFUSED, ids=str)
def test_unsafe_storage_gets_the_expected_findings(case: Case) -> None:
    findings = problems(case.facts)
    assert [finding.rule for finding in findings] == list(case.rules)
    assert not [word for word in case.words if word not in findings[0].sentence()], findings[0].sentence()
    assert findings[0].hosts
    assert (findings[0].severity == WARNING) == (findings[0].rule == "clock.apart")


@pytest.mark.parametrize("case", ACCEPTED, ids=str)
def test_safe_storage_has_no_findings(case: Case) -> None:
    assert problems(case.facts) == []


def test_every_storage_rule_refuses_a_case() -> None:
    assert [rule.id for rule in registry.STORAGE if not any(rule(case.facts) for case in REFUSED)] == []


def test_the_owner_mark_is_written_only_if_missing_or_outdated() -> None:
    assert OWN_MARK["cluster"] == "defaultCluster" and sorted(OWN_MARK["members"]) == sorted(member.peer_url for member in TOPOLOGY.members)
    # The mark must not reveal the machine ids.
    assert not any(state.machine in str(OWN_MARK) for state in FRESH_HOSTS.values())
    assert claim(storage_facts(owner=OWN_MARK)) is None
    assert claim(storage_facts(store="", holds=None)) is None
    assert claim(storage_facts(owner=FOREIGN_MARK, taken=PLACE)) == OWN_MARK
    # A host outside of this run keeps its entry in the mark.
    assert claim(storage_facts(running_cluster(), hosts=states("db1"), owner=OWN_MARK)) is None
    # Kafka's id is kept if no data node reports it. Recreated brokers have a new id.
    assert claim(storage_facts(running_cluster(), owner=OWN_MARK, kafka=None)) is None
    assert owner_mark(storage_facts(running_cluster(), owner=OWN_MARK, kafka="QkU3OE"))["kafka"] == "QkU3OE"
    fewer = dict(OWN_MARK, members=dict(list(OWN_MARK["members"].items())[:2]))
    assert owner_mark(storage_facts(running_cluster(), owner=fewer)) == OWN_MARK


@pytest.mark.parametrize("count", [1, 3])
def test_the_owner_mark_recognizes_members_by_their_running_peer_url(count: int) -> None:
    """The cluster must still own its bucket when all peer URLs change, and when an interrupted move is reverted."""
    old_topology = replace(TOPOLOGY, members=TOPOLOGY.members[:count])
    new_topology = replace(old_topology, members=tuple(replace(member, peer_url=member.peer_url + "1") for member in old_topology.members))
    hosts = states()
    before = owner_mark(replace(storage_facts(running_cluster(), hosts), topology=old_topology))
    moving = replace(storage_facts(running_cluster(), hosts, owner=before, holds=True, topics=TOPICS), topology=new_topology)
    assert problems(moving) == []
    during = owner_mark(moving)
    back = replace(storage_facts(running_cluster(), hosts, owner=during, holds=True, topics=TOPICS), topology=old_topology)
    assert problems(back) == []
    # After the move, the next run finds the mark up to date.
    moved = {host: replace(host_state, runs={}) for host, host_state in hosts.items()}
    assert claim(replace(storage_facts(running_cluster(), moved, owner=during), topology=new_topology)) is None
    # On another machine, the former URL belongs to another cluster.
    foreign_mark = dict(before, members=dict.fromkeys(before["members"], "0123456789abcdef"))
    assert moving.ours and not replace(moving, tried={"db1": {**EMPTY_RESULT, "owner": foreign_mark}}).ours


def test_the_owner_mark_is_updated_after_a_restore_on_new_hosts() -> None:
    """Otherwise every later playbook is refused, or the mark still names machines that no longer exist."""
    restored = storage_facts(running_cluster(), {**states(*MEMBERS), **NODE_STATES}, owner=TWIN_MARK, holds=True, topics=TOPICS)
    assert (problems(restored), owner_mark(restored)) == ([], OWN_MARK)


def test_a_clone_of_the_cluster_does_not_own_the_storage() -> None:
    """A rehearsal on cloned hosts, whose files name the production bucket, must not write to that bucket."""
    clone = storage_facts(None, {**states(*MEMBERS), **NODE_STATES}, owner=TWIN_MARK, holds=True)
    assert not clone.ours and "store.foreign" in [finding.rule for finding in problems(clone)]


def test_a_replaced_member_is_removed_from_the_owner_mark() -> None:
    """Otherwise another cluster that reuses the former member's machine is mistaken for this cluster."""
    outdated_mark = dict(OWN_MARK, members={**OWN_MARK["members"], "http://192.0.2.99:2380": "0123456789abcdef"})
    assert owner_mark(storage_facts(running_cluster(), owner=outdated_mark)) == OWN_MARK


RULE_ID = re.compile(r"(store|wal|disk|clock)\.[a-z]+(-[a-z]+)*")


def known_ids() -> set[str]:
    rule_ids = set()
    for module in (storage_rules, object_store_checks, wal_checks, directory_checks):
        for node in ast.walk(ast.parse(pathlib.Path(str(module.__file__)).read_text(encoding="utf-8"))):
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and RULE_ID.fullmatch(node.value):
                rule_ids.add(node.value)
    return rule_ids


def test_every_storage_rule_is_documented_once() -> None:
    text = (ROOT / "docs" / "rules.md").read_text(encoding="utf-8").partition("## Remote storage")[2]
    rows = re.findall(r"^\| `([a-z.-]+)` \| (.+) \| (.+) \| (.+) \|$", text, re.MULTILINE)
    assert sorted(row[0] for row in rows) == sorted(known_ids())


def test_every_storage_rule_is_named_in_a_test() -> None:
    folder = ROOT / "tests" / "unit"
    paths = [pathlib.Path(__file__), *(folder / "module_utils" / "storage").glob("test_*.py"), folder / "modules" / "test_storage_check.py"]
    tests = "".join(path.read_text(encoding="utf-8") for path in paths)
    assert {rule for rule in known_ids() if '"%s"' % rule not in tests} == set()
