"""Ownership of remote storage: the cases that each rule refuses, and the cases that must be accepted."""

from __future__ import annotations

import ast
import pathlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding, Rule
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import directory_checks, object_store_checks, wal_checks
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, registry, storage_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.storage_rules import StorageFacts, claim, reported

from tests.unit.helpers.model_inventory import MEMBERS, NODES, good
from tests.unit.plugin_utils.preflight.live_cases import living, silent, states

ROOT = pathlib.Path(__file__).resolve().parents[4]
TOPOLOGY = good()
PLACE = "horaedb/production"
STORE = "S3 https://s3.example.com " + PLACE
EMPTY = {"store": STORE, "wal": "Kafka k:9092", "holds": False, "owner": None, "topics": [], "kafka": "MkU3OE", "offset": 0.0, "findings": []}
NEW = {**states(*MEMBERS, member_holds=False), **states(*NODES, node_holds=False)}


def looked(seen: Any = None, hosts: Any = None, taken: str = "", **found: Any) -> StorageFacts:
    """Return the facts of a new cluster, unless `seen` and `hosts` override them. All data nodes report the same result."""
    observation = silent(living()) if seen is None else seen
    return StorageFacts(TOPOLOGY, observation, NEW if hosts is None else hosts, {host: {**EMPTY, **found} for host in NODES}, taken)


def mark(look: StorageFacts) -> dict[str, Any]:
    written = claim(look)
    assert written is not None
    return written


OURS = mark(looked())
OTHERS = {"cluster": "defaultCluster", "members": {"http://198.51.100.1:2380": "0123456789abcdef"}}
# The same private addresses on other machines, as behind another NAT.
TWINS = dict(OURS, members=dict.fromkeys(OURS["members"], "0123456789abcdef"))
TOPICS = ["manifest_data_0", "manifest_meta_0", "wal_data_0", "wal_data_1", "wal_meta_0"]


def running(endpoint: str = "https://s3.example.com/", prefix: str = "production", kind: str = "S3") -> Any:
    """Return the host states of data nodes that run on this store."""
    store = {"type": kind, "endpoint": endpoint, "bucket": "horaedb", "prefix": prefix}
    file = {"analytic.storage.object_store." + key: value for key, value in store.items()}
    file["analytic.wal.kafka.client.boost_brokers"] = '["k:9092"]'
    return {host: replace(state, runs={"horaedb": file}) for host, state in states(*NODES).items()}


RUNS = running()
# All member hosts were lost and rebuilt with the same addresses. The data nodes are still running.
REBUILT = {**states(*MEMBERS, member_holds=False), **RUNS}
REBUILT_ELSEWHERE = {**REBUILT, **running("http://s3.example.org")}


def nobody_yet() -> Any:
    """Return members that have a leader but no data node yet, as when a role is used alone."""
    observation = living()
    return replace(observation, cluster=replace(observation.cluster, view={}, record=None))


def stopped() -> Any:
    """Return members that have a leader, with their data nodes stopped as after stop.yml."""
    observation = living()
    return replace(observation, nodes=tuple(replace(node, reachable=False) for node in observation.nodes))


def joining(*hosts: str, to_restart: tuple[str, ...] = ()) -> StorageFacts:
    """Return the facts of a running dynamic cluster that these data nodes are about to join."""
    new_nodes = tuple(replace(TOPOLOGY.nodes[0], host=host, server_addr="192.0.2.%d" % (20 + int(host[2:]))) for host in hosts)
    observation = living()
    assert observation.cluster and observation.cluster.record
    observation = replace(observation, cluster=replace(observation.cluster, record=replace(observation.cluster.record, to_restart=to_restart)))
    facts = looked(observation, RUNS, owner=OURS, holds=True, topics=TOPICS)
    return replace(
        facts,
        topology=replace(TOPOLOGY, topology_type="dynamic", nodes=(*TOPOLOGY.nodes, *new_nodes)),
        tried={**facts.tried, **dict.fromkeys(hosts, facts.tried["db1"])},
    )


@dataclass(frozen=True)
class Case:
    name: str
    look: StorageFacts
    rules: Sequence[str] = ()
    words: Sequence[str] = field(default_factory=list)

    def __str__(self) -> str:
        return self.name


FOUND = Finding("store.bucket", (), "no bucket.", "Make it.").to_dict()
DB1 = {host: {**EMPTY, "findings": [FOUND] if host == "db1" else []} for host in NODES}

REFUSED = [
    Case("all nodes found the same", looked(findings=[FOUND]), ["store.bucket"], ["db1, db2, db3: no bucket. Make it."]),
    Case("one node found it", replace(looked(), tried=DB1), ["store.bucket"], ["db1: no bucket."]),
    Case(
        "another prefix on one node",
        replace(looked(), tried={**looked().tried, "db2": {**EMPTY, "store": STORE + "2"}}),
        ["store.differs"],
        ["%s on db1, db3" % STORE, "%s2 on db2" % STORE, "horaedb_object_store"],
    ),
    Case("other brokers on one node", replace(looked(), tried={**looked().tried, "db2": {**EMPTY, "wal": "Kafka j:9092"}}), ["wal.differs"], ["horaedb_wal"]),
    Case("another cluster's mark", looked(owner=OTHERS), ["store.foreign"], [PLACE, "http://198.51.100.1:2380", "-e horaedb_cluster_take_storage=%s." % PLACE]),
    Case("its mark, and it lives", looked(living(), owner=OTHERS, holds=True, topics=TOPICS), ["store.foreign"]),
    Case("its mark, and other brokers are taken over", looked(owner=OTHERS, taken="other/place"), ["store.foreign"]),
    Case("the same addresses on other machines", looked(owner=TWINS), ["store.foreign"], ["http://192.0.2.11:2380"]),
    Case("and data nodes that run elsewhere", looked(hosts=REBUILT_ELSEWHERE, owner=TWINS, holds=True), ["store.foreign"]),
    Case("its own objects under members on new hosts", looked(hosts=REBUILT, owner=TWINS, holds=True), ["store.members-empty"], ["Restore HoraeMeta"]),
    Case("another name", looked(owner=dict(OURS, cluster="mine")), ["store.foreign"], ["cluster mine"]),
    Case("a mark that can't be read", looked(owner={"cluster": "?", "members": {}}), ["store.foreign"], ["unknown members"]),
    Case("objects without a mark", looked(holds=True), ["store.used"], ["the cluster is new", PLACE, "-e horaedb_cluster_take_storage=%s." % PLACE]),
    Case("objects without a mark, under members alone", looked(nobody_yet(), holds=True), ["store.used"]),
    Case(
        "an empty place under a living cluster",
        looked(living(), topics=TOPICS),
        ["store.moved"],
        ["another place", PLACE, "Set horaedb_object_store back", "while the cluster is stopped"],
    ),
    Case(
        "a copy of what data nodes write to",
        looked(living(), RUNS, owner=OURS, holds=True, store=STORE + "2"),
        ["store.copied"],
        [PLACE + "2 is a copy of %s," % PLACE, "horaedb.cluster.stop", "horaedb.cluster.site"],
    ),
    Case("the same for a data node that is new", looked(living(), owner=OURS, holds=True, topics=TOPICS, store=STORE + "2"), ["store.copied"]),
    Case("and when that has begun to write to it", looked(living(), RUNS, owner=dict(OURS, place=PLACE + "2"), holds=True, store=STORE + "2"), ["store.copied"]),
    Case("another Kafka for a data node that is new", looked(living(), owner=OURS, wal="Kafka j:9092"), ["wal.moved"], ["on other brokers", "j:9092 have no topic"]),
    Case("two data nodes that would join at once", joining("db4", "db5"), ["wal.joining"], ["db4, db5", "take db5 out of the group horaedb"]),
    Case(
        "a data node that would join while another one has to be restarted",
        joining("db4", to_restart=("192.0.2.21:8831",)),
        ["wal.joining"],
        ["db1", "db4", "group horaedb"],
    ),
    Case("other brokers under a living cluster", looked(living(), RUNS, owner=OURS, wal="Kafka j:9092"), ["wal.moved"], ["brokers k:9092", "j:9092 have no topic"]),
    Case("the brokers of another HoraeDB", looked(living(), RUNS, owner=OURS, wal="Kafka j:9092", topics=TOPICS, kafka="QkU3OE"), ["wal.moved"]),
    Case("unmarked objects of another place", looked(living(), RUNS, holds=True, store=STORE + "2"), ["store.moved"], [" %s, and" % PLACE, PLACE + "2 doesn't"]),
    Case("the same names in an empty store elsewhere", looked(living(), running("http://s3.example.org")), ["store.moved"], ["http://s3.example.org"]),
    Case("its own objects under empty members", looked(owner=OURS, holds=True), ["store.members-empty"], ["meta1, meta2, meta3", "objects", "snapshot"]),
    Case("its own topics under empty members", looked(owner=OURS, topics=TOPICS), ["store.members-empty"], ["has topics", PLACE + "/.horaedb-cluster-owner"]),
    Case("topics of HoraeDB", looked(topics=TOPICS), ["wal.topics"], ["manifest_data_0", "and 1 more", "boost_brokers", "kafka-topics.sh"]),
    Case("topics under members alone", looked(nobody_yet(), topics=TOPICS[:1]), ["wal.topics"], ["(manifest_data_0)"]),
    Case("topics beside another's mark", looked(topics=TOPICS, owner=OTHERS), ["store.foreign", "wal.topics"]),
    Case(
        "a clock that is late",
        replace(looked(), tried={**looked().tried, "db2": {**EMPTY, "offset": -12.4}}),
        ["clock.apart"],
        ["+12 s on db1, db3; +0 s on db2", "time service"],
    ),
]

LET_THROUGH = [
    Case("nothing there yet", looked()),
    Case("its own mark, made by a run that was interrupted", looked(owner=OURS)),
    Case("its own mark and data, and it lives", looked(living(), owner=OURS, holds=True, topics=TOPICS)),
    Case("a living cluster from before there were marks", looked(living(), holds=True, topics=TOPICS)),
    Case("a cluster that is down", looked(hosts={**NEW, **states(*MEMBERS)}, owner=OURS, holds=True, topics=TOPICS)),
    Case("a cluster that is down, seen by one node", looked(hosts=states("db1"), holds=True, topics=TOPICS)),
    Case("members alone, after site.yml was interrupted", looked(nobody_yet(), owner=OURS, holds=True, topics=TOPICS)),
    Case("taken over from another", looked(owner=OTHERS, taken=PLACE)),
    Case("objects that may go", looked(holds=True, taken=PLACE)),
    Case("the place where it runs, before there were marks", looked(living(), RUNS)),
    Case("the same store by another name, before there were marks", looked(living(), running("http://s3.example.org"), holds=True)),
    Case("an Aliyun endpoint without a scheme", looked(living(), running("oss.example.com", kind="Aliyun"), store="Aliyun http://oss.example.com " + PLACE)),
    Case("a bucket without a prefix", looked(living(), running(prefix=""), store="S3 https://s3.example.com horaedb")),
    Case("a WAL that isn't Kafka's any more", looked(living(), RUNS, owner=OURS, wal="Obkv http://o.example.com")),
    Case("a copy with its mark, in another place, and no data node runs", looked(stopped(), RUNS, owner=OURS, holds=True, topics=TOPICS, store=STORE + "2")),
    Case("a copy that may go", looked(living(), RUNS, owner=OURS, holds=True, taken=PLACE + "2", store=STORE + "2")),
    Case("a mark of before it told its place", looked(living(), RUNS, owner=dict(OURS, place=""), holds=True)),
    Case("a data node that joins", joining("db4")),
    Case("one that is back, while another one has to be restarted", joining(to_restart=("192.0.2.21:8831",))),
    Case("its brokers under other names", looked(living(), RUNS, owner=OURS, wal="Kafka j:9092", topics=TOPICS)),
    Case("and nobody knows of which Kafka", looked(living(), RUNS, owner=OURS, wal="Kafka j:9092", topics=TOPICS, kafka=None)),
    Case("and a mark of before it told them", looked(living(), RUNS, owner=dict(OURS, kafka=""), wal="Kafka j:9092", topics=TOPICS)),
    Case("its brokers made anew", looked(living(), RUNS, owner=OURS, topics=TOPICS, kafka="QkU3OE")),
    Case("more brokers", looked(living(), RUNS, owner=OURS, wal="Kafka j:9092, k:9092")),
    Case("another place that is taken", looked(living(), RUNS, taken=PLACE + "2", store=STORE + "2")),
    Case("one member was replaced", looked(living(), owner=dict(OURS, members=dict(list(OURS["members"].items())[:1])), holds=True, topics=TOPICS)),
    Case("the mark knows no machines, as with --limit", looked(living(), owner=dict(OURS, members=dict.fromkeys(OURS["members"], "")), topics=TOPICS)),
    Case("no object store to mark", looked(store="", holds=None)),
    Case("no topics to see", looked(topics=None)),
    Case("clocks that are a little apart", replace(looked(), tried={**looked().tried, "db2": {**EMPTY, "offset": 9.0}})),
]


def problems(look: StorageFacts) -> list[Finding]:
    return reported(look) + model_rules.findings(registry.STORAGE, look)


@pytest.mark.parametrize("case", REFUSED, ids=str)
def test_unsafe_storage_gets_the_expected_findings(case: Case) -> None:
    findings = problems(case.look)
    assert [finding.rule for finding in findings] == list(case.rules)
    assert not [word for word in case.words if word not in findings[0].sentence()], findings[0].sentence()
    assert findings[0].hosts
    assert (findings[0].severity == WARNING) == (findings[0].rule == "clock.apart")


@pytest.mark.parametrize("case", LET_THROUGH, ids=str)
def test_safe_storage_has_no_findings(case: Case) -> None:
    assert problems(case.look) == []


@pytest.mark.parametrize("rule", registry.STORAGE, ids=lambda rule: rule.id)
def test_removing_a_rule_fails_exactly_its_own_cases(rule: Rule, monkeypatch: pytest.MonkeyPatch) -> None:
    rule_cases = {case.name for case in REFUSED if rule(case.look)}
    monkeypatch.setattr(registry, "STORAGE", tuple(other for other in registry.STORAGE if other is not rule))
    assert rule_cases
    assert {case.name for case in REFUSED if [finding.rule for finding in problems(case.look)] != list(case.rules)} == rule_cases


def test_the_owner_mark_is_written_only_if_missing_or_outdated() -> None:
    assert OURS["cluster"] == "defaultCluster" and sorted(OURS["members"]) == sorted(member.peer_url for member in TOPOLOGY.members)
    # The mark must not reveal the machine ids.
    assert not any(state.machine in str(OURS) for state in NEW.values())
    assert claim(looked(owner=OURS)) is None
    assert claim(looked(store="", holds=None)) is None
    assert claim(looked(owner=OTHERS, taken=PLACE)) == OURS
    # A host outside of this run keeps its entry in the mark.
    assert claim(looked(living(), hosts=states("db1"), owner=OURS)) is None
    # Kafka's id is kept if no data node reports it. Recreated brokers have a new id.
    assert claim(looked(living(), owner=OURS, kafka=None)) is None
    assert mark(looked(living(), owner=OURS, kafka="QkU3OE"))["kafka"] == "QkU3OE"
    fewer = dict(OURS, members=dict(list(OURS["members"].items())[:2]))
    assert mark(looked(living(), owner=fewer)) == OURS


@pytest.mark.parametrize("count", [1, 3])
def test_the_owner_mark_recognizes_members_by_their_running_peer_url(count: int) -> None:
    """The cluster must still own its bucket when all peer URLs change, and when an interrupted move is reverted."""
    old_topology = replace(TOPOLOGY, members=TOPOLOGY.members[:count])
    new_topology = replace(old_topology, members=tuple(replace(member, peer_url=member.peer_url + "1") for member in old_topology.members))
    hosts = states()
    before = mark(replace(looked(living(), hosts), topology=old_topology))
    moving = replace(looked(living(), hosts, owner=before, holds=True, topics=TOPICS), topology=new_topology)
    assert problems(moving) == []
    during = mark(moving)
    back = replace(looked(living(), hosts, owner=during, holds=True, topics=TOPICS), topology=old_topology)
    assert problems(back) == []
    # After the move, the next run finds the mark up to date.
    moved = {host: replace(host_state, runs={}) for host, host_state in hosts.items()}
    assert claim(replace(looked(living(), moved, owner=during), topology=new_topology)) is None
    # On another machine, the former URL belongs to another cluster.
    foreign_mark = dict(before, members=dict.fromkeys(before["members"], "0123456789abcdef"))
    assert moving.ours and not replace(moving, tried={"db1": {**EMPTY, "owner": foreign_mark}}).ours


def test_the_owner_mark_is_updated_after_a_restore_on_new_hosts() -> None:
    """Otherwise every later playbook is refused, or the mark still names machines that no longer exist."""
    restored = looked(living(), {**states(*MEMBERS), **RUNS}, owner=TWINS, holds=True, topics=TOPICS)
    assert (problems(restored), mark(restored)) == ([], OURS)


def test_a_clone_of_the_cluster_does_not_own_the_storage() -> None:
    """A rehearsal on cloned hosts, whose files name the production bucket, must not write to that bucket."""
    clone = looked(None, {**states(*MEMBERS), **RUNS}, owner=TWINS, holds=True)
    assert not clone.ours and "store.foreign" in [finding.rule for finding in problems(clone)]


def test_a_replaced_member_is_removed_from_the_owner_mark() -> None:
    """Otherwise another cluster that reuses the former member's machine is mistaken for this cluster."""
    [first, *_others] = TOPOLOGY.members
    outdated_mark = dict(OURS, members={**OURS["members"], "http://192.0.2.99:2380": "0123456789abcdef"})
    assert first.peer_url in mark(looked(living(), owner=outdated_mark))["members"] and mark(looked(living(), owner=outdated_mark)) == OURS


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
