"""The leader's state of one cluster, and how heartbeats and time change it. No I/O, no clock."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Dict, List, Mapping, Optional, Sequence, Set, Tuple

# Seconds after its last heartbeat at which a node expires, a constant in HoraeMeta.
NODE_EXPIRY = 10.0

EMPTY, PREPARE, STABLE = "Empty", "Prepare", "Stable"
STATIC, DYNAMIC = "static", "dynamic"
READY = "Ready"


@dataclass(frozen=True)
class ClusterInfo:
    """A cluster as created by POST /clusters and listed by GET /clusters."""

    id: int
    name: str
    min_node_count: int
    shard_total: int
    topology_type: str
    batch_size: int
    created_at: int
    modified_at: int

    def to_json(self) -> Dict[str, object]:
        return {
            "ID": self.id,
            "Name": self.name,
            "MinNodeCount": self.min_node_count,
            "ShardTotal": self.shard_total,
            "TopologyType": self.topology_type,
            "ProcedureExecutingBatchSize": self.batch_size,
            "CreatedAt": self.created_at,
            "ModifiedAt": self.modified_at,
        }


@dataclass(frozen=True)
class NodeReport:
    """The last heartbeat of a node: its time, and the status of each shard."""

    name: str
    received_at: float
    shards: Mapping[int, str]

    def expired(self, now: float) -> bool:
        return now - self.received_at >= NODE_EXPIRY


@dataclass(frozen=True)
class View:
    """The stored shard map. As in the real daemon, a shard may briefly have two nodes."""

    state: str = EMPTY
    version: int = 0
    entries: Tuple[Tuple[int, str], ...] = ()

    def node_of(self, shard: int) -> Optional[str]:
        return next((node for held, node in self.entries if held == shard), None)

    def changed(self, entries: Sequence[Tuple[int, str]], state: Optional[str] = None) -> View:
        return View(state or self.state, self.version + 1, tuple(entries))


@dataclass
class ClusterModel:
    info: ClusterInfo
    view: View
    nodes: Dict[str, NodeReport] = field(default_factory=dict)

    def register(self, report: NodeReport) -> View:
        """Process a heartbeat and return the resulting shard map."""
        view = self.view
        # This node isn't counted yet, so the cluster leaves the state Empty one heartbeat late.
        if len(self.nodes) >= self.info.min_node_count and view.state == EMPTY:
            view = view.changed((), PREPARE)
        previous = self.nodes.get(report.name)
        self.nodes[report.name] = report
        if self.info.topology_type == STATIC and view.state == STABLE:
            return view
        if previous is not None and set(previous.shards) == set(report.shards):
            return view
        others = [entry for entry in view.entries if entry[1] != report.name]
        reported = [(shard, report.name) for shard in report.shards]
        if others + reported == list(view.entries):
            return view
        return view.changed(others + reported)

    def without_expired(self, now: float) -> View:
        """Return the shard map without expired nodes. In a static, stable cluster, the removed shards never return by themselves."""
        expired = {node.name for node in self.nodes.values() if node.expired(now)}
        return self.without({entry for entry in self.view.entries if entry[1] in expired})

    def without(self, gone: Set[Tuple[int, str]]) -> View:
        kept = [entry for entry in self.view.entries if entry not in gone]
        return self.view if len(kept) == len(self.view.entries) else self.view.changed(kept)

    def prepared(self) -> bool:
        return self.view.state == PREPARE and {s for s, _ in self.view.entries} >= set(range(self.info.shard_total))

    def alive(self, now: float) -> List[NodeReport]:
        return [node for node in self.nodes.values() if not node.expired(now)]

    def update(self, topology_type: str, batch_size: int, now_ms: int) -> None:
        """Change only the metadata: the running scheduler stays the same until the leader changes."""
        self.info = replace(self.info, topology_type=topology_type, batch_size=batch_size, modified_at=now_ms)

    def diagnose(self) -> Tuple[List[int], Dict[int, Dict[str, str]]]:
        """Return (unregistered, unready) shards like the debug page: from the nodes' last heartbeats, not from the shard map."""
        reported = set()
        unready = {}
        for node in self.nodes.values():
            for shard, status in node.shards.items():
                reported.add(shard)
                if status != READY:
                    unready[shard] = {"nodeName": node.name, "status": "partialOpen"}
        return [s for s in range(self.info.shard_total) if s not in reported], unready
