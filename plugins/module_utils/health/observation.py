# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The state of a running cluster at one moment, as immutable data.

A missing or invalid answer is data too: a sentence in `errors`. read.py reads the state, and checks.py judges it.
"""

from __future__ import annotations

import dataclasses
import enum
from dataclasses import dataclass
from typing import Any, Dict, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment, Recovery, ShardMove
from ansible_collections.horaedb.cluster.plugins.module_utils.records.cures import Cured
from ansible_collections.horaedb.cluster.plugins.module_utils.records.downtime import Downtime

READY, OPENING = "Ready", "Opening"


class LeaderProbe(enum.Enum):
    """The result of a request that only a leader answers. It is only sent to a member that names itself the leader, because others forward it."""

    UNASKED = "unasked"
    ANSWERED = "answered"
    EMPTY = "empty"  # no cluster: they aren't loaded yet, or the member was restarted and its former leadership hasn't expired
    SLOW = "slow"  # answered only the second request
    FAILED = "failed"
    SILENT = "silent"  # two requests without an answer, but still names itself the leader at once


class State(enum.Enum):
    """The state of a member. If several apply, the first one counts."""

    DOWN = "down"
    NO_QUORUM = "without quorum"
    LEARNER = "learner"
    HUNG = "hung"
    SLOW = "slow"
    WELL = "well"


@dataclass(frozen=True)
class MemberStatus:
    """The state of a HoraeMeta member. `leader` and `etcd_leader` are inventory hosts, or the reported value if no host matches.

    stalled: it has led etcd for longer than an election takes, but isn't HoraeMeta's leader (stalls.py).
    """

    host: str
    reachable: bool = False
    etcd_healthy: bool = False
    leader: Optional[str] = None
    etcd_leader: Optional[str] = None
    learner: Optional[bool] = None
    applied: Optional[int] = None
    etcd_version: Optional[str] = None
    version: Optional[str] = None
    simulator: bool = False
    errors: Tuple[str, ...] = ()
    routed: LeaderProbe = LeaderProbe.UNASKED
    stalled: bool = False
    database_bytes: Optional[int] = None

    @property
    def voting(self) -> bool:
        """True if the member counts towards the quorum now."""
        return self.etcd_healthy and self.learner is False

    @property
    def answers(self) -> bool:
        """True if the member actually leads: it has just answered a request that only a leader answers."""
        return self.routed in (LeaderProbe.ANSWERED, LeaderProbe.SLOW)

    @property
    def hung(self) -> bool:
        return self.state is State.HUNG

    @property
    def state(self) -> State:
        """The state by the member's own answers only: a follower forwards requests to a hung leader and seems equally dead."""
        if not self.reachable:
            return State.DOWN
        if not self.etcd_healthy:
            return State.NO_QUORUM
        if self.learner:
            return State.LEARNER
        if self.routed is LeaderProbe.SILENT or self.stalled:
            return State.HUNG
        return State.SLOW if self.routed is LeaderProbe.SLOW else State.WELL


@dataclass(frozen=True)
class NodeStatus:
    """The state of a data node. `shards`: shard -> status in the node's own report; None if it couldn't be read."""

    host: str
    reachable: bool = False
    ok: bool = False
    grpc: bool = False
    shards: Optional[Mapping[int, str]] = None
    version: Optional[str] = None
    simulator: bool = False
    errors: Tuple[str, ...] = ()


@dataclass(frozen=True)
class ClusterStatus:
    """The leader's data about the cluster. `names` contains all clusters.

    view: the shard map, shard -> its data nodes with repetitions; None if it couldn't be read.
    record_revision: etcd's revision of the record, 0 without a record. downtimes: host of a data node -> its planned downtime.
    cures: of hung members, newest last.
    """

    names: Optional[Tuple[str, ...]] = None
    entry: Optional[ClusterEntry] = None
    view: Optional[Mapping[int, Tuple[str, ...]]] = None
    unregistered: Optional[Tuple[int, ...]] = None
    unready: Optional[Mapping[int, str]] = None
    record: Optional[Assignment] = None
    record_revision: int = 0
    record_errors: Tuple[str, ...] = ()
    downtimes: Mapping[str, Downtime] = dataclasses.field(default_factory=dict)
    cures: Tuple[Cured, ...] = ()
    errors: Tuple[str, ...] = ()


@dataclass(frozen=True)
class Observation:
    """The state of all daemons. `leader`: the host that leads etcd and names itself HoraeMeta's leader. `cluster` is read from it.

    If the leader isn't in the inventory, `leader` is its member name and `cluster` is None.
    etcd_members: the quorum's list, including members that are down or not in the inventory.
    """

    members: Tuple[MemberStatus, ...]
    nodes: Tuple[NodeStatus, ...]
    leader: Optional[str] = None
    etcd_members: Optional[Tuple[EtcdMember, ...]] = None
    cluster: Optional[ClusterStatus] = None

    def member(self, host: str) -> Optional[MemberStatus]:
        return next((m for m in self.members if m.host == host), None)

    def node(self, host: str) -> Optional[NodeStatus]:
        return next((n for n in self.nodes if n.host == host), None)

    @property
    def record(self) -> Optional[Assignment]:
        return self.cluster.record if self.cluster else None

    @property
    def silent_nodes(self) -> Tuple[str, ...]:
        """Hosts of the data nodes that don't answer."""
        return tuple(node.host for node in self.nodes if not node.reachable)

    @property
    def silent(self) -> bool:
        """True if no daemon answers, for example before the first deployment."""
        return not any(m.reachable for m in self.members) and not any(n.reachable for n in self.nodes)

    @property
    def hung(self) -> Tuple[str, ...]:
        """Hosts of the hung members."""
        return tuple(member.host for member in self.members if member.hung)

    @property
    def is_running(self) -> bool:
        """True if the cluster has a leader, or a hung member prevents one."""
        return self.leader is not None or bool(self.hung)

    def electing(self, topology: Topology) -> bool:
        """True if there is a quorum, but the leader is missing or doesn't answer, or a member names another leader. An election takes some seconds."""
        leader_not_voting = any(member.host == self.leader and not member.voting for member in self.members)
        unsettled = self.leader is None or leader_not_voting or any(member.voting and member.leader not in (None, self.leader) for member in self.members)
        return unsettled and sum(member.applied is not None for member in self.members) >= topology.quorum

    @property
    def simulator(self) -> bool:
        return any(m.simulator for m in self.members) or any(n.simulator for n in self.nodes)

    def to_dict(self) -> Dict[str, Any]:
        """Return JSON types only; the inverse of from_dict."""
        plain: Dict[str, Any] = _json_value(dataclasses.asdict(self))
        return plain

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Observation:
        """Create an observation. Unknown fields are ignored, because a newer release may have written them."""
        members = tuple(_member(m) for m in data["members"])
        nodes = tuple(NodeStatus(**_by_shard(_known_fields(NodeStatus, n), "shards")) for n in data["nodes"])
        etcd_members = data.get("etcd_members")
        cluster = data.get("cluster")
        return cls(
            members=members,
            nodes=nodes,
            leader=data.get("leader"),
            etcd_members=None if etcd_members is None else tuple(EtcdMember(**_known_fields(EtcdMember, m)) for m in etcd_members),
            cluster=None if cluster is None else _cluster(cluster),
        )


def agreed_leader(members: Tuple[MemberStatus, ...]) -> Optional[str]:
    """Return the member that leads etcd and names itself HoraeMeta's leader.

    The other members' view of HoraeMeta's leader only counts if this member doesn't answer: a member with an outdated configuration
    can't read the leader key, although its etcd is healthy. Members without a quorum and hung members don't count for etcd's leader.
    """
    healthy = [member for member in members if member.reachable and member.voting and not member.hung]
    etcd_leaders = {member.etcd_leader for member in healthy}
    leader = etcd_leaders.pop() if len(etcd_leaders) == 1 else None
    leading = [member for member in members if member.host == leader and member.reachable]
    return leader if any(member.leader == leader for member in leading or healthy) else None


def shards_by_host(topology: Topology, observation: Observation) -> Dict[str, Tuple[int, ...]]:
    """Return host of a data node -> the shards that HoraeMeta maps to it."""
    shard_map = (observation.cluster.view if observation.cluster else None) or {}
    return {node.host: tuple(sorted(s for s, names in shard_map.items() if node.name in names)) for node in topology.nodes}


def _member(data: Mapping[str, Any]) -> MemberStatus:
    fields = _known_fields(MemberStatus, data)
    if "routed" in fields:
        fields["routed"] = LeaderProbe(fields["routed"])
    return MemberStatus(**fields)


def _cluster(data: Mapping[str, Any]) -> ClusterStatus:
    fields = _by_shard(_known_fields(ClusterStatus, data), "view", "unready")
    if fields.get("view") is not None:
        fields["view"] = {shard: tuple(names) for shard, names in fields["view"].items()}
    if fields.get("entry") is not None:
        fields["entry"] = ClusterEntry(**_known_fields(ClusterEntry, fields["entry"]))
    if fields.get("record") is not None:
        record = _by_shard(_known_fields(Assignment, fields["record"]), "shards")
        record["moving"] = record.get("moving") and ShardMove(**record["moving"])
        record["recovery"] = record.get("recovery") and Recovery(**record["recovery"])
        fields["record"] = Assignment(**record)
    fields["downtimes"] = {host: Downtime(**_known_fields(Downtime, entry)) for host, entry in (fields.get("downtimes") or {}).items()}
    fields["cures"] = tuple(Cured(**_known_fields(Cured, entry)) for entry in fields.get("cures") or ())
    return ClusterStatus(**fields)


def _known_fields(record_class: Any, data: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the known fields of `record_class`, with lists converted to tuples."""
    names = {field.name for field in dataclasses.fields(record_class)}
    return {name: tuple(value) if isinstance(value, list) else value for name, value in data.items() if name in names}


def _by_shard(fields: Dict[str, Any], *names: str) -> Dict[str, Any]:
    """Convert the shard numbers in the keys of these fields back to integers, because JSON only has text keys."""
    for name in names:
        if fields.get(name) is not None:
            fields[name] = {int(shard): value for shard, value in fields[name].items()}
    return fields


def _json_value(value: Any) -> Any:
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, dict):
        return {str(key): _json_value(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_json_value(item) for item in value]
    return value
