# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Plan the repair of forgotten shards. Pure; execute.py carries out the plan.

The plan compares the shard map, the assignment record and the shards that each data node reports. It doesn't use HoraeMeta's diagnosis,
which is empty even if every table is lost. A shard may only return to the node that has its data on disk, so the plan refuses if
that node is in doubt.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import READY, ClusterStatus, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment

PLAYBOOK = "ansible-playbook horaedb.cluster.repair"

# Shard -> data node, by its name in HoraeMeta.
Places = Mapping[int, str]


class NotRestored(Failure):
    """The shards couldn't be restored. The text contains the reason and the remedy."""

    kind = "repair.not_restored"


@dataclass(frozen=True)
class Plan:
    """A repair plan. `wanted`: shard -> node name, for every shard whose node is known. `lost` contains inventory hosts.

    unplaced: lost shards whose data node is unknown. kept: host -> shards that are still mapped to it.
    dynamic_left: an interrupted repair of an earlier release left the topology type of a static cluster as dynamic.
    known: all sources of the plan could be read.
    """

    topology_type: str
    wanted: Places
    lost: Mapping[int, str]
    unplaced: Tuple[int, ...] = ()
    kept: Mapping[str, Tuple[int, ...]] = field(default_factory=dict)
    refusals: Tuple[str, ...] = ()
    dynamic_left: bool = False
    known: bool = True

    @property
    def pending(self) -> bool:
        return bool(self.lost or self.unplaced or self.dynamic_left)

    def lines(self, topology: Topology) -> List[str]:
        """Describe the plan for operators, in the order of its steps."""
        text = []
        if self.dynamic_left:
            text.append("an interrupted repair left the topology type dynamic; it is set back to static first")
        for host, shards in _by_place(self.lost):
            text.append(_describe_restore(self.topology_type, topology.node(host), host, shards))
        if self.unplaced:
            text.append("%s forgotten, and the data node is unknown" % shards_are(self.unplaced))
        if self.known and not self.pending and not self.refusals:
            text.append("no shard is forgotten")
        return text + ["refused: " + refusal for refusal in self.refusals]


def plan(topology: Topology, observation: Observation, operator_places: Optional[Places] = None) -> Plan:
    """Plan the repair. `operator_places`: the operator's assignment, shard -> node name. It overrides the assignment record."""
    cluster = observation.cluster
    unreadable = tuple(_read_problems(topology, observation, operator_places or {}))
    if unreadable or cluster is None or cluster.entry is None or cluster.view is None:
        return Plan(topology.topology_type, {}, {}, refusals=unreadable, known=False)
    unmapped = tuple(shard for shard in range(cluster.entry.shard_total) if not cluster.view.get(shard))
    if not topology.static:
        return _plan_dynamic(topology, observation, unmapped)
    return _StaticPlanner(topology, observation, cluster, operator_places or {}, unmapped).plan()


def parse_assignment(topology: Topology, raw: Mapping[Any, Any]) -> Dict[int, str]:
    """Parse an operator's assignment: shard -> inventory host or node name, or a copy of the assignment record. Raises ValueError."""
    places: Any = raw.get("shards") if "shards" in raw and "version" in raw else raw
    if not isinstance(places, Mapping):
        raise ValueError("the assignment has no shards. It has to map shards to inventory hosts or node names, for example {\"0\": \"db1\"}")
    hosts = ", ".join("%s or %s" % (node.host, node.name) for node in topology.nodes)
    node_names: Dict[int, str] = {}
    for shard, place in places.items():
        node = topology.node(str(place)) or topology.node_named(str(place))
        if not str(shard).isdigit() or not int(shard) < topology.shard_total:
            raise ValueError("the assignment contains shard %s, but the cluster has the shards 0 to %d" % (shard, topology.shard_total - 1))
        if node is None:
            raise ValueError("the assignment maps shard %s to %s, which isn't a data node in the inventory (%s)" % (shard, place, hosts))
        node_names[int(shard)] = node.name
    return node_names


def _read_problems(topology: Topology, observation: Observation, operator_places: Places) -> Iterator[str]:
    """Yield the reasons why no plan is possible."""
    if observation.leader is None or observation.cluster is None:
        yield "no leader that all members agree on: %s" % transfer.no_leader_reason(topology, observation)
        return
    cluster = observation.cluster
    # The operator's assignment replaces an unreadable record.
    replaced = bool(operator_places) and cluster.record is None and cluster.record_revision > 0
    errors = [*cluster.errors, *(() if replaced else cluster.record_errors)]
    yield from errors
    if errors:
        return
    if cluster.entry is None:
        yield "HoraeMeta has no cluster %s (it has: %s)" % (topology.cluster, ", ".join(cluster.names or ()) or "none")
    elif topology.static and cluster.entry.topology_type != "static" and not _is_left_dynamic(cluster, operator_places):
        yield (
            "HoraeMeta reports the topology type dynamic, the inventory has static, and there is no assignment record of a static cluster. If the "
            "cluster is static and a repair was interrupted, pass the assignment (-e horaedb_assignment_file=FILE). Otherwise set "
            "horaemeta_topology_type to dynamic"
        )
    elif not topology.static and cluster.entry.topology_type == "static":
        yield "HoraeMeta reports the topology type static, but the inventory has dynamic. Set horaemeta_topology_type to static"


def _is_left_dynamic(cluster: ClusterStatus, operator_places: Places) -> bool:
    recorded = cluster.record is not None and cluster.record.topology_type == "static"
    return cluster.entry is not None and cluster.entry.topology_type == "dynamic" and (recorded or bool(operator_places))


@dataclass(frozen=True)
class _StaticPlanner:
    topology: Topology
    observation: Observation
    cluster: ClusterStatus
    requested: Places
    unmapped: Tuple[int, ...]

    def plan(self) -> Plan:
        recorded = dict(self.cluster.record.shards) if self.cluster.record else {}
        view = {shard: names[0] for shard, names in (self.cluster.view or {}).items() if len(names) == 1}
        # The operator's assignment may contain the lost shards only.
        places = {**view, **recorded, **self.requested}
        placed = {shard: places[shard] for shard in self.unmapped if shard in places}
        lost = {shard: self._host(name) for shard, name in placed.items()}
        unplaced = tuple(shard for shard in self.unmapped if shard not in places)
        is_left_dynamic = _is_left_dynamic(self.cluster, self.requested)
        refusals = list(self._misplaced(places))
        if lost or unplaced or is_left_dynamic:
            refusals = [*self._member_problems(), *refusals, *self._unplaced(unplaced), *self._target_problems(placed), *self._conflicting_owners(placed)]
        return Plan(
            "static",
            places,
            lost,
            unplaced,
            {node.host: tuple(sorted(shard for shard, name in view.items() if name == node.name)) for node in self.topology.nodes},
            tuple(refusals),
            is_left_dynamic,
        )

    def _host(self, name: str) -> str:
        node = self.topology.node_named(name)
        return node.host if node else name

    def _reported_shards(self, node: Node) -> Mapping[int, str]:
        state = self.observation.node(node.host)
        return (state.shards if state else None) or {}

    def _member_problems(self) -> Iterator[str]:
        """Require a member that can take over, because only a new leader loads the written map."""
        if len(self.topology.members) > 1 and not transfer.successor(self.topology, self.observation, transfer.anybody_else, self.observation.leader or ""):
            yield transfer.no_successor_reason(self.topology, self.observation)

    def _misplaced(self, places: Places) -> Iterator[str]:
        leader = self.topology.member(self.observation.leader or "")
        for shard, names in sorted((self.cluster.view or {}).items()):
            if len(names) > 1:
                node_labels = ", ".join(checks.node_named(self.topology, name) for name in names)
                yield "shard %d is mapped %d times, to %s. Run this again in a moment" % (shard, len(names), node_labels)
            elif names and places.get(shard, names[0]) != names[0]:
                yield (
                    "shard %d is mapped to %s, but %s %s. This needs your decision, because newer rows exist only on the node to which it is "
                    "mapped. If the map is right, delete the key %s in etcd and run horaedb.cluster.site. If it is wrong, unmap the shard (curl -X DELETE -d "
                    '\'{"clusterName":"%s","shardIDs":[%d]}\' %s/api/v1/nodeShards), restart HoraeDB there, and run the repair again'
                    % (
                        shard,
                        checks.node_named(self.topology, names[0]),
                        "your assignment has" if shard in self.requested else "the assignment record has",
                        checks.node_named(self.topology, places[shard]),
                        assignment.key(self.topology.cluster),
                        self.topology.cluster,
                        shard,
                        leader.api.url if leader else "http://LEADER",
                    )
                )

    def _unplaced(self, unplaced: Tuple[int, ...]) -> Iterator[str]:
        if unplaced:
            record_problem = "doesn't contain %s" % ("it" if len(unplaced) == 1 else "them") if self.cluster.record else "doesn't exist"
            yield (
                "%s mapped to no data node, and the assignment record (%s in etcd) %s. A shard must return to the node that has its data. Pass the "
                "assignment with -e horaedb_assignment_file=FILE, a JSON file that maps shards to inventory hosts. A new cluster without "
                "shards needs horaedb.cluster.site instead of a repair" % (shards_are(unplaced), assignment.key(self.topology.cluster), record_problem)
            )

    def _target_problems(self, placed: Places) -> Iterator[str]:
        """Yield why a data node that is to get shards can't take them."""
        for name, shards in _by_place(placed):
            node = self.topology.node_named(name)
            if node is None:
                yield (
                    "%s forgotten, and the data is on %s, which isn't a data node in the inventory. Add the node to the group horaedb, and "
                    "check horaedb_server_addr and horaedb_grpc_port, which form its name" % (shards_are(shards), name)
                )
                continue
            problem = checks.node_problem(self.topology, self.observation, node.host)
            state = self.observation.node(node.host)
            if problem is None and (state is None or state.shards is None):
                problem = checks.Problem(checks.NODE, "data node %s doesn't report its shards" % checks.node_label(node))
            if problem is not None:
                yield "%s. Start HoraeDB on %s first: its disk has %s" % (problem, node.host, shards_text(shards))

    def _conflicting_owners(self, placed: Places) -> Iterator[str]:
        """Yield data nodes that serve a lost shard which is assigned to another node. The data node may be right."""
        for node in self.topology.nodes:
            foreign = sorted(shard for shard in self._reported_shards(node) if placed.get(shard, node.name) != node.name)
            if foreign:
                assigned_nodes = sorted({checks.node_named(self.topology, placed[shard]) for shard in foreign})
                yield (
                    "data node %s serves %s, which would be assigned to %s. If %s is right, pass the assignment with -e horaedb_assignment_file=FILE. "
                    "Otherwise restart HoraeDB on %s, which releases the shard"
                    % (checks.node_label(node), shards_text(foreign), ", ".join(assigned_nodes), node.host, node.host)
                )


def _plan_dynamic(topology: Topology, observation: Observation, unmapped: Tuple[int, ...]) -> Plan:
    """Plan the repair of a dynamic cluster: shards that a node serves but HoraeMeta doesn't map. A new leader accepts the nodes' reports."""
    holders: Dict[int, List[str]] = {}
    for state in observation.nodes:
        for shard, status in (state.shards or {}).items():
            if status == READY and shard in unmapped:
                holders.setdefault(shard, []).append(state.host)
    lost = {shard: hosts[0] for shard, hosts in sorted(holders.items()) if len(hosts) == 1}
    refusals: Tuple[str, ...] = ()
    if lost and len(topology.members) == 1:
        refusals = (
            "%s is the only member, so its leadership can't be moved. Restart it instead (systemctl restart horaemeta), which has the same effect"
            % topology.members[0].host,
        )
    elif lost and transfer.successor(topology, observation, transfer.anybody_else, observation.leader or "") is None:
        refusals = (transfer.no_successor_reason(topology, observation),)
    return Plan("dynamic", {}, lost, refusals=refusals)


def _describe_restore(topology_type: str, node: Optional[Node], host: str, shards: Sequence[int]) -> str:
    label = checks.node_label(node) if node else host
    if topology_type == "dynamic":
        text = "%s served by data node %s but missing in the shard map: the leadership is moved, because a new leader accepts the nodes' reports"
        return text % (shards_are(shards), label)
    return "%s forgotten, and will be restored on data node %s" % (shards_are(shards), label)


def _by_place(places: Mapping[int, str]) -> List[Tuple[str, List[int]]]:
    shards_by_place: Dict[str, List[int]] = {}
    for shard, place in sorted(places.items()):
        shards_by_place.setdefault(place, []).append(shard)
    return list(shards_by_place.items())


def shards_text(shards: Sequence[int]) -> str:
    """Return "shard 1" or "shards 1, 2"."""
    return "%s %s" % ("shard" if len(shards) == 1 else "shards", ", ".join(str(shard) for shard in shards))


def shards_are(shards: Sequence[int]) -> str:
    """Return "shard 1 is" or "shards 1, 2 are"."""
    return "%s %s" % (shards_text(shards), "is" if len(shards) == 1 else "are")
