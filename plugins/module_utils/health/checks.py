# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check whether a cluster is complete. Pure functions of an Observation.

HoraeMeta's own reports aren't sufficient: its diagnosis is empty while every table is lost, its health is "success" without a quorum,
and its shard map contains dead nodes for seconds. So the shard map, the nodes' own shards, etcd and the assignment record must agree.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Collection, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import SYNC_SLACK
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import (
    READY,
    ClusterStatus,
    LeaderProbe,
    MemberStatus,
    Observation,
    shards_by_host,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment

# Kinds of problems.
SILENT = "silent"  # a host without any answer, for example before its first deployment
MEMBER = "member"
FOLLOWER = "follower"  # a member that reports another leader, or none
STRANGER = "stranger"  # a member that isn't in the inventory, or has never started
HUNG = "hung"  # a member that deadlocked at an election (leadership/hung.py) and must be killed
LEADER = "leader"
CLUSTER = "cluster"
NODE = "node"
SHARD = "shard"
FORGOTTEN = "forgotten"

View = Mapping[int, Tuple[str, ...]]


@dataclass(frozen=True)
class Problem:
    """A problem of a cluster. host: the affected daemon's host; None if the problem concerns the whole cluster."""

    kind: str
    text: str
    host: Optional[str] = None

    def __str__(self) -> str:
        return self.text


def problems(
    topology: Topology,
    observation: Observation,
    expect: Optional[Mapping[str, Sequence[int]]] = None,
    without: Optional[str] = None,
    away: Collection[str] = (),
    lost: Collection[int] = (),
) -> List[Problem]:
    """Return everything that keeps the cluster from being complete.

    expect: host of a data node -> the shards that it must have, and no others.
    without: host of a data node that is about to be restarted. Its own state is ignored, but its forgotten shards aren't,
    because a restart doesn't restore them.
    away: hosts whose members may be missing, as long as the others have a quorum.
    lost: shards that only return when their data nodes are restarted. They are ignored.
    """
    findings = (
        member_problems(topology, observation, away)
        + node_problems(topology, observation, without)
        + cluster_problems(topology, observation, without, lost)
    )
    for host, shards in (expect or {}).items():
        findings += expected_problems(topology, observation, host, shards)
    return findings


def member_problems(topology: Topology, observation: Observation, away: Collection[str] = ()) -> List[Problem]:
    """Return the members' problems. All must answer, vote, be in sync and agree on one leader, and etcd must have no others."""
    results = [member_problem(topology, observation, member.host) for member in topology.members if member.host not in away]
    findings = [problem for problem in results if problem]
    leader_problem = unanswered(observation)
    if leader_problem:
        findings.append(Problem(LEADER, leader_problem))
    if observation.leader is None and any(m.reachable and m.voting for m in observation.members):
        findings.append(Problem(LEADER, disagreement(observation)))
    member_names = {member.name for member in topology.members}
    for entry in observation.etcd_members or ():
        joining_host = next((member.host for member in topology.members if not entry.name and entry.is_at(member)), None)
        if joining_host:
            findings.append(Problem(STRANGER, "the member on %s was added to etcd, but has never started" % joining_host))
        elif entry.name not in member_names:
            label = entry.name or "a member that was added and never started"
            findings.append(Problem(STRANGER, "etcd has %s (id %x), which isn't a member in the inventory" % (label, entry.id)))
    return findings


def member_problem(topology: Topology, observation: Observation, host: str) -> Optional[Problem]:
    """Return the problem of the member on `host`, or None if it answers, votes and is in sync."""
    member, state = topology.member(host), observation.member(host)
    if member is None or state is None:
        return Problem(MEMBER, "host %s has no HoraeMeta member" % host, host)
    reason = "; ".join(state.errors)
    if not state.reachable and not state.etcd_healthy:
        return Problem(SILENT, "member %s doesn't answer: %s" % (member_label(member), reason), host)
    if not state.reachable or not state.etcd_healthy:
        return Problem(MEMBER, "member %s isn't healthy: %s" % (member_label(member), reason), host)
    if not state.voting:
        return Problem(MEMBER, "member %s is a learner: it has no vote until it is promoted" % member_label(member), host)
    if state.hung:
        return Problem(HUNG, "member %s %s" % (member_label(member), hangs(state)), host)
    if observation.leader is not None and state.leader != observation.leader:
        return Problem(FOLLOWER, not_following(member, state, observation.leader), host)
    leader_state = observation.member(observation.leader) if observation.leader else None
    lag = ((leader_state.applied or 0) if leader_state else 0) - (state.applied or 0)
    if lag > SYNC_SLACK:
        return Problem(MEMBER, "member %s is %d log entries behind the leader %s" % (member_label(member), lag, observation.leader), host)
    return None


def not_following(member: Member, state: MemberStatus, leader: str) -> str:
    reported = state.leader or "no leader"
    return (
        "member %s reports %s, but %s leads. If the address of %s has changed, run ansible-playbook horaedb.cluster.move; if this lasts longer than an "
        "election, restart HoraeMeta there" % (member_label(member), reported, leader, member.host)
    )


def hangs(state: MemberStatus) -> str:
    """Return the end of a sentence that begins with the member, including the remedy."""
    return (
        "%s. Its shard keeper restarts it within seconds. Otherwise run ansible-playbook horaedb.cluster.repair, or on %s as root: systemctl kill "
        "--signal=SIGKILL horaemeta" % (sign_of_hang(state), state.host)
    )


def sign_of_hang(state: MemberStatus) -> str:
    """Describe the symptom of the hang."""
    symptom = "leads etcd and never became HoraeMeta's leader" if state.stalled else "reports itself as the leader, but its cluster API doesn't answer"
    return "hangs: it %s" % symptom


def not_leading(observation: Observation) -> Optional[str]:
    """Return why the agreed leader doesn't actually lead, or None if it does."""
    leader_state = observation.member(observation.leader or "")
    if leader_state is not None and leader_state.hung:
        return "HoraeMeta on %s %s" % (leader_state.host, hangs(leader_state))
    return unanswered(observation)


def unanswered(observation: Observation) -> Optional[str]:
    """Return why the agreed leader may not lead yet. None if it has answered a request that only a leader answers, or hangs."""
    leader_state = observation.member(observation.leader) if observation.leader else None
    if leader_state is None or leader_state.answers or leader_state.hung:
        return None
    if leader_state.routed is LeaderProbe.EMPTY:
        return (
            "%s is the leader, but has no cluster yet. It is loading them, or it was restarted and waits about 10 s until its former leadership "
            "expires" % leader_state.host
        )
    return "%s is the leader, but hasn't answered a request to its cluster API yet" % leader_state.host


def node_problems(topology: Topology, observation: Observation, without: Optional[str] = None) -> List[Problem]:
    """Return the data nodes' problems. All must answer on their HTTP and gRPC ports."""
    results = [node_problem(topology, observation, node.host) for node in topology.nodes if node.host != without]
    return [problem for problem in results if problem]


def node_problem(topology: Topology, observation: Observation, host: str) -> Optional[Problem]:
    """Return the problem of the data node on `host`, or None if it is serving."""
    node, state = topology.node(host), observation.node(host)
    if node is None or state is None:
        return Problem(NODE, "host %s has no data node" % host, host)
    reason = "; ".join(state.errors)
    if not state.reachable:
        return Problem(SILENT, "data node %s doesn't answer: %s" % (node_label(node), reason), host)
    if not (state.ok and state.grpc):
        return Problem(NODE, "data node %s isn't serving: %s" % (node_label(node), reason or "its status isn't ok"), host)
    return None


def cluster_problems(topology: Topology, observation: Observation, without: Optional[str] = None, lost: Collection[int] = ()) -> List[Problem]:
    """Return the cluster's problems. It must match the inventory, and only the mapped data node may serve a shard."""
    cluster = observation.cluster
    if cluster is None:
        return []
    findings = [Problem(CLUSTER, error) for error in (*cluster.errors, *cluster.record_errors)]
    entry = cluster.entry
    if entry is None:
        if cluster.names is not None:
            others = ", ".join(cluster.names) or "none"
            findings.append(Problem(CLUSTER, "HoraeMeta has no cluster %s (it has: %s)" % (topology.cluster, others)))
        return findings
    if entry.shard_total != topology.shard_total:
        counts = (topology.cluster, entry.shard_total, topology.shard_total)
        findings.append(Problem(CLUSTER, "cluster %s was created with %d shards, but the inventory has %d" % counts))
    if cluster.view is not None:
        findings += _ShardCheck(topology, observation, cluster, entry, cluster.view, without, lost).problems()
    return findings


def lost_shards(topology: Topology, observation: Observation, host: str) -> Tuple[int, ...]:
    """Return the shards that HoraeMeta maps to the data node on `host`, but that this node neither has nor opens. Empty if it doesn't answer."""
    state = observation.node(host)
    if state is None or state.shards is None:
        return ()
    return tuple(shard for shard in shards_by_host(topology, observation).get(host, ()) if shard not in state.shards)


def expected_problems(topology: Topology, observation: Observation, host: str, shards: Sequence[int]) -> List[Problem]:
    """Return the problems if the data node on `host` doesn't have exactly `shards`, Ready in its own report and mapped to it by HoraeMeta."""
    node, state = topology.node(host), observation.node(host)
    if node is None or state is None:
        return [Problem(NODE, "host %s has no data node, but shards are expected on it" % host)]
    expected = set(shards)
    reported = state.shards or {}
    findings: List[Problem] = []
    missing = sorted(shard for shard in expected if reported.get(shard) != READY)
    if missing:
        statuses = ", ".join("%d: %s" % (shard, reported.get(shard, "absent")) for shard in missing)
        findings.append(Problem(SHARD, "%s not Ready on data node %s (%s)" % (_shards_subject(missing), node_label(node), statuses)))
    if set(reported) - expected:
        findings.append(Problem(SHARD, "%s on data node %s and expected elsewhere" % (_shards_subject(set(reported) - expected), node_label(node))))
    mapped = set(shards_by_host(topology, observation).get(host, ()))
    if observation.cluster is None or observation.cluster.view is None:
        findings.append(Problem(CLUSTER, "HoraeMeta's view can't be read, so it isn't known which shards data node %s has" % node_label(node)))
    elif mapped != expected:
        values = (node_label(node), _shard_list(mapped), _shard_list(expected))
        findings.append(Problem(SHARD, "HoraeMeta maps to data node %s shards %s instead of %s" % values))
    return findings


def disagreement(observation: Observation) -> str:
    """Describe which leader each member reports."""
    leaders = ["%s reports %s and its etcd %s" % (m.host, m.leader or "none", m.etcd_leader or "none") for m in observation.members if m.reachable]
    return "the members don't agree on a leader: %s" % ("; ".join(leaders) or "none of them answers")


def member_label(member: Member) -> str:
    return "%s (%s:%d)" % (member.host, member.address, member.http_port)


def node_label(node: Node) -> str:
    return "%s (%s)" % (node.host, node.name)


def node_named(topology: Topology, name: str) -> str:
    """Return inventory host and node name for messages."""
    node = topology.node_named(name)
    return node_label(node) if node else "%s, which isn't a data node in the inventory" % name


@dataclass(frozen=True)
class _ShardCheck:
    """A check of every shard with the shard map, the record, the diagnosis and the data nodes' own reports."""

    topology: Topology
    observation: Observation
    cluster: ClusterStatus
    entry: ClusterEntry
    view: View
    without: Optional[str]
    lost: Collection[int]

    def problems(self) -> List[Problem]:
        # Group shards with the same problem: an empty shard map is one problem, not hundreds.
        shards: Dict[Tuple[str, str], List[int]] = {}
        all_shards = {*range(self.entry.shard_total), *self.view, *(self.cluster.unregistered or ()), *(self.cluster.unready or {})}
        for shard in sorted(all_shards):
            for problem in self._shard_problems(shard):
                shards.setdefault(problem, []).append(shard)
        return [Problem(kind, "%s %s" % (_shards_subject(ids), text)) for (kind, text), ids in shards.items()]

    def _shard_problems(self, shard: int) -> Iterator[Tuple[str, str]]:
        """Yield (kind, predicate of a sentence) for each problem of one shard."""
        names = self.view.get(shard, ())
        if shard >= self.entry.shard_total:
            yield SHARD, "known to HoraeMeta, but the cluster has only %d shards" % self.entry.shard_total
        elif not names:
            yield self._unmapped(shard)
        elif len(names) > 1:
            yield SHARD, "mapped %d times: to %s" % (len(names), ", ".join(self._node_label(name) for name in names))
        else:
            yield from self._misplaced(shard, names[0])
            node = self.topology.node_named(names[0])
            if node is None:
                yield SHARD, "mapped to %s" % self._node_label(names[0])
            elif node.host != self.without and shard not in self.lost:
                yield from self._unserved(shard, node)
                # HoraeMeta's diagnosis of a stopped node only repeats that it doesn't answer.
                if node.host not in self.observation.silent_nodes:
                    yield from self._diagnosed(shard)

    def _unmapped(self, shard: int) -> Tuple[str, str]:
        holders = self._holders(shard)
        serving = ", although data node %s has it" % ", ".join(node_label(node) for node in holders) if holders else ""
        recorded = self.cluster.record.shards.get(shard) if self.cluster.record else None
        if self.topology.static and recorded is not None:
            return FORGOTTEN, "forgotten: mapped to no data node%s; by the record the data is on %s. %s" % (
                serving,
                self._node_label(recorded),
                "Waiting doesn't bring it back: repair the cluster",
            )
        if holders and not self.topology.static:
            serving += "; if this persists, move the leadership (module meta_leader with state=moved) to restore the mapping"
        elif not holders and not self.view:
            serving = "; HoraeMeta assigns the first shards once %d data nodes have registered" % self.entry.min_node_count
        return SHARD, "mapped to no data node" + serving

    def _misplaced(self, shard: int, name: str) -> Iterator[Tuple[str, str]]:
        for holder in self._holders(shard):
            if holder.name != name:
                yield SHARD, "mapped to data node %s, but also held by %s" % (self._node_label(name), node_label(holder))
        recorded = self.cluster.record.shards.get(shard) if self.cluster.record else None
        if self.topology.static and recorded not in (None, name):
            yield (
                FORGOTTEN,
                "mapped to data node %s, but by the record the data is on %s. Repair the cluster, or if the move was intended, delete the key %s "
                "in etcd" % (self._node_label(name), self._node_label(str(recorded)), assignment.key(self.topology.cluster)),
            )

    def _unserved(self, shard: int, node: Node) -> Iterator[Tuple[str, str]]:
        state = self.observation.node(node.host)
        if state is None or not state.reachable:
            yield SILENT, "mapped to data node %s, which doesn't answer" % node_label(node)
        elif state.shards is None:
            yield SHARD, "mapped to data node %s, which doesn't report its shards" % node_label(node)
        elif shard not in state.shards:
            yield SHARD, "mapped to data node %s, which doesn't have it" % node_label(node)
        elif state.shards[shard] != READY:
            yield SHARD, "%s on data node %s, not Ready" % (state.shards[shard], node_label(node))

    def _diagnosed(self, shard: int) -> Iterator[Tuple[str, str]]:
        if shard in (self.cluster.unregistered or ()):
            yield SHARD, "not registered, according to HoraeMeta"
        unready = (self.cluster.unready or {}).get(shard)
        if unready is not None:
            yield SHARD, "%s, according to HoraeMeta" % unready

    def _holders(self, shard: int) -> List[Node]:
        states = ((node, self.observation.node(node.host)) for node in self.topology.nodes)
        return [node for node, state in states if state is not None and shard in (state.shards or {})]

    def _node_label(self, name: str) -> str:
        return node_named(self.topology, name)


def _shards_subject(shards: Collection[int]) -> str:
    """Return the beginning of a sentence about shards."""
    return "shard %s is" % _shard_list(shards) if len(shards) == 1 else "shards %s are" % _shard_list(shards)


def _shard_list(shards: Collection[int]) -> str:
    return ", ".join(str(shard) for shard in sorted(shards)) or "none"
