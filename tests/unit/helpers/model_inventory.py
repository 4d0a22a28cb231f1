"""Inventories for tests: the roles' real defaults, and one change to them at a time."""

from __future__ import annotations

import copy
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import ClusterModel, build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES, defaults

# Inventory host -> variables. None instead of variables removes the host; "*" means every host.
Changes = Mapping[str, Optional[Mapping[str, Any]]]

MEMBERS = {"meta%d" % n: {"ansible_host": "192.0.2.1%d" % n} for n in (1, 2, 3)}
NODES = {"db%d" % n: {"ansible_host": "192.0.2.2%d" % n} for n in (1, 2, 3)}
ONE = {"one": {"ansible_host": "192.0.2.10"}}
META = frozenset(MEMBERS)
DB = frozenset(NODES)
CLUSTER: frozenset[str] = frozenset()

REMOTE = {
    "horaedb_object_store": {"type": "S3", "bucket": "b", "prefix": "p", "endpoint": "s3.example.com", "region": "r"},
    "horaedb_wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": ["kafka1.example.com:9092"]}}},
}


@dataclass(frozen=True)
class Case:
    """Changes to a valid inventory and the expected findings: the hosts for each rule, and words that a single message of the first rule must contain."""

    name: str
    found: Mapping[str, Iterable[str]]
    words: Sequence[str] = ()
    members: Changes = field(default_factory=dict)
    nodes: Changes = field(default_factory=dict)
    start: tuple[Changes, Changes] = (MEMBERS, NODES)

    def __str__(self) -> str:
        return self.name

    def built(self) -> ClusterModel:
        return self._built

    @cached_property
    def _built(self) -> ClusterModel:
        """Cached, because several tests use each case."""
        members, nodes = self.start
        return build(with_defaults(members, self.members, MEMBER_ROLES), with_defaults(nodes, self.nodes, NODE_ROLES))


def good() -> Topology:
    """Return a topology of three members and three data nodes with default settings."""
    built = Case("good", {}).built()
    assert built.unreadable == []
    return built.topology


def with_defaults(start: Changes, changes: Changes, roles: Sequence[str]) -> dict[str, dict[str, Any]]:
    hosts = [
        host for host in {**start, **changes} if host != "*" and changes.get(host, {}) is not None and changes.get("*", {}) is not None
    ]
    base = {name: value for role in roles for name, value in defaults(role).items()}
    return {
        host: copy.deepcopy({**base, **(start.get(host) or {}), **(changes.get("*") or {}), **(changes.get(host) or {})}) for host in hosts
    }


def check(findings: Sequence[Finding], hosts_by_rule: Mapping[str, Iterable[str]], words: Sequence[str]) -> None:
    """Assert that the findings have exactly these rules and hosts, and that one message of the first rule contains all the words."""
    reported_hosts: dict[str, set[str]] = {}
    for finding in findings:
        reported_hosts.setdefault(finding.rule, set()).update(finding.hosts)
    sentences = "\n".join(finding.sentence() for finding in findings)
    assert reported_hosts == {rule: set(hosts) for rule, hosts in hosts_by_rule.items()}, sentences
    if words:
        first_rule = next(iter(hosts_by_rule))
        candidates = [finding.sentence() for finding in findings if finding.rule == first_rule]
        assert any(all(_has(sentence, word) for word in words) for sentence in candidates), (words, candidates)


def _has(sentence: str, word: str) -> bool:
    """Match whole words only, so that 3 doesn't match 30."""
    return re.search(r"(?<![\w.])%s(?!\w)" % re.escape(word), sentence) is not None
