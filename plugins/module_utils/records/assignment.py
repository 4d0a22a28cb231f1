# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The assignment record: the data node of each shard, stored in the cluster's etcd.

The repair of a static cluster needs to know which node has the data of a forgotten shard, and HoraeMeta's API doesn't return that
afterwards. In etcd the record is replicated and part of each snapshot, and controllers need no state.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field, replace
from typing import Callable, Collection, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

VERSION = 1


@dataclass(frozen=True)
class ShardMove:
    """An unfinished move between two data nodes, by their names. operation: ID of the only run that may give the shard to the target, or empty."""

    shard: int
    source: str
    target: str
    operation: str = ""

    def describe(self, topology: Topology) -> str:
        hosts = {node.name: node.host for node in topology.nodes}
        return "the move of shard %d from %s to %s" % (self.shard, hosts.get(self.source, self.source), hosts.get(self.target, self.target))


@dataclass(frozen=True)
class Recovery:
    """A restore of shards until its final test. request: identifies the operator's inputs. is_placed: files and tables are complete."""

    request: str
    shards: Sequence[int]
    is_placed: bool = False


@dataclass(frozen=True)
class Assignment:
    """The shards of a verified cluster. Without a time stamp, so that the record of an unchanged cluster doesn't change.

    renamed: new name of a data node -> its former name, during a move. The next final test removes it.

    to_restart: names of data nodes that had shards of an absent node and returned them: health/moved_shards.py.
    moving: the unfinished move. At each of its steps, `shards` names the node with the valid files. moved: the shards of all moves so far.
    """

    cluster: str
    topology_type: str
    shards: Mapping[int, str]
    nodes: Tuple[str, ...]
    renamed: Mapping[str, str] = field(default_factory=dict)
    to_restart: Tuple[str, ...] = ()
    moving: Optional[ShardMove] = None
    moved: Tuple[int, ...] = ()
    recovery: Optional[Recovery] = None

    @property
    def incomplete_shards(self) -> Sequence[int]:
        """The shards whose files are being replaced. They must not be opened or saved."""
        return self.recovery.shards if self.recovery and not self.recovery.is_placed else ()

    def with_move(self, move: ShardMove) -> Assignment:
        """Return the record with this move, unless it has another move or another source."""
        if self.moving or self.shards[move.shard] != move.source:
            return self
        return replace(self, moving=move, moved=tuple(sorted({*self.moved, move.shard})))

    def frozen(self) -> Assignment:
        """Return the record with a move that can't proceed. An interrupted run may still be working on it."""
        return replace(self, moving=self.moving and replace(self.moving, operation=""))

    def rename(self, former: str, name: str) -> Assignment:
        def new_name(node: str) -> str:
            return name if node == former else node

        shards = {shard: new_name(node) for shard, node in self.shards.items()}
        nodes, to_restart = tuple(map(new_name, self.nodes)), tuple(map(new_name, self.to_restart))
        moving = self.moving and replace(self.moving, source=new_name(self.moving.source), target=new_name(self.moving.target))
        return replace(self, shards=shards, nodes=nodes, renamed={**self.renamed, name: former}, to_restart=to_restart, moving=moving)

    def known_to(self, names: Collection[str]) -> Assignment:
        """Return the record for a cluster with these data nodes. If a move was reverted, restore the node's former name."""
        record = self
        for name, former in self.renamed.items():
            if name not in names and former in names:
                record = record.rename(former=name, name=former)
        return record

    def to_json(self, indent: Optional[int] = None) -> str:
        return json.dumps(
            {
                "version": VERSION,
                "cluster": self.cluster,
                "topology_type": self.topology_type,
                "shards": {str(shard): self.shards[shard] for shard in sorted(self.shards)},
                "nodes": list(self.nodes),
                **({"renamed": dict(self.renamed)} if self.renamed else {}),
                **({"to_restart": list(self.to_restart)} if self.to_restart else {}),
                **({"moving": asdict(self.moving)} if self.moving else {}),
                **({"recovery": asdict(self.recovery)} if self.recovery else {}),
                **({"moved": list(self.moved)} if self.moved else {}),
            },
            indent=indent,
        )

    @classmethod
    def from_json(cls, text: str) -> Assignment:
        """Parse a record. Raises ValueError."""
        try:
            data = json.loads(text)
            version = data["version"]
            if version == VERSION:
                return cls(
                    cluster=str(data["cluster"]),
                    topology_type=str(data["topology_type"]),
                    shards={int(shard): str(node) for shard, node in data["shards"].items()},
                    nodes=tuple(str(node) for node in data["nodes"]),
                    renamed={str(name): str(former) for name, former in data.get("renamed", {}).items()},
                    to_restart=tuple(str(node) for node in data.get("to_restart", ())),
                    moving=ShardMove(**data["moving"]) if "moving" in data else None,
                    recovery=Recovery(**data["recovery"]) if "recovery" in data else None,
                    moved=tuple(int(shard) for shard in data.get("moved", ())),
                )
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise ValueError("it isn't a record of shard assignments (%s: %s)" % (type(error).__name__, error)) from None
        raise ValueError("it has version %s, but this release of horaedb.cluster reads version %d" % (version, VERSION))


def key(cluster: str) -> str:
    """Return the record's key. HoraeMeta ignores keys outside its root path."""
    return "/ansible/horaedb.cluster/%s/assignment" % cluster


def read(topology: Topology, timeout: float) -> Optional[Assignment]:
    """Return the record, if there is one. Raises CallFailed, and ValueError if it can't be read."""
    stored = through_any(topology, timeout, lambda etcd: etcd.get(key(topology.cluster)), Patience())
    return Assignment.from_json(stored.value).known_to([node.name for node in topology.nodes]) if stored else None


def write(topology: Topology, record: Assignment, revision: int, timeout: float) -> bool:
    """Replace the record if its key still has this revision (0: no record). Return False if it has changed.

    timeout: seconds for each request. Raises CallFailed if no member answers.
    """

    def try_write(etcd: Etcd) -> bool:
        if etcd.replace(key(topology.cluster), record.to_json(), revision):
            return True
        # An earlier request without an answer may have succeeded.
        stored = etcd.get(key(topology.cluster))
        return stored is not None and stored.value == record.to_json()

    return through_any(topology, timeout, try_write, Patience())


def change(topology: Topology, transform: Callable[[Assignment], Assignment], timeout: float, patience: Optional[Patience] = None) -> None:
    """Apply `transform` to the record, if there is a readable one. Raises CallFailed."""

    def new_value(value: Optional[str]) -> Optional[str]:
        try:
            record = Assignment.from_json(value or "")
        except ValueError:
            return None
        updated = transform(record)
        return None if updated == record else updated.to_json()

    through_any(topology, timeout, lambda etcd: etcd.change(key(topology.cluster), new_value), patience)


def changed_meanwhile(cluster: str) -> str:
    """Return the message for a result of False from write()."""
    return "another process has changed %s in etcd. Run this again when nothing else changes the cluster" % key(cluster)
