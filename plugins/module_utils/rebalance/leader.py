# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Close, map and open shards through HoraeMeta's leader, which may change at any moment."""

from __future__ import annotations

import contextlib
import time
from typing import Callable, Dict, List, Mapping, Optional, Sequence, Tuple, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry, HoraeMeta, TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import READY, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover, heartbeats, shard_locks, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure, request_transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.opening import RETRY, Opener
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.restart import open_mapped_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.records import node_count
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import STABLE, StoredMaps

Value = TypeVar("Value")

INTERVAL = 0.05
# Seconds until another election is requested. A single member continues for up to 10 s.
ELECTION, SINGLE_ELECTION = 3.0, 15.0


class _Pending(MoveFailed):
    """A step isn't complete. The text contains the missing condition."""

    kind = "rebalance.pending"


class Leader:
    """Each method repeats its requests for `timeout` seconds, and then raises MoveFailed. Methods that write records also raise MapRefused."""

    # From the last reading of the cluster.
    _observation: Observation
    _member: Member
    _entry: ClusterEntry
    _view: Mapping[int, Tuple[str, ...]]

    def __init__(self, topology: Topology, timeout: float, check_mode: bool = False) -> None:
        self._topology, self._timeout, self._check_mode = topology, timeout, check_mode
        self._cure = Cure(topology)
        self._arrivals: Optional[List[float]] = None
        self._due: Dict[str, float] = {}

    def tables(self, *shards: int) -> Dict[int, Tuple[TableEntry, ...]]:
        tables = self._until("read the tables", lambda: self._api().tables(self._topology.cluster, shards))
        return {shard: tables[shard] for shard in shards}

    def mapped_shards(self, node: Node) -> List[int]:
        return self._until("read the shard map", lambda: sorted(shard for shard, names in self._view.items() if node.name in names))

    def check_format(self) -> None:
        self._until("read the shard map", lambda: self._maps().latest())

    def listen(self) -> None:
        """Find the times of the heartbeats now, so that the next election doesn't have to."""
        self._until("read the heartbeats", self._listen)

    def close(self, shard: int, node: Node) -> None:
        """Unmap the shard, because the scheduler would open it again, and wait until its node has closed it."""

        def step() -> None:
            if shard in self._view:
                self._unmap([shard])
            if shard in self._shards_of(node):
                if self._is_due("close", RETRY):
                    self._api().close_shard(self._topology.cluster, shard, node.name)
                raise _Pending("it is still open")
            if shard in self._view or shard_locks.read_lock(self._etcd(), self._topology.root_path, self._topology.cluster, shard):
                raise _Pending("it is still locked")

        self._until("close shard %d on %s" % (shard, node.host), step, [node.host])

    def unmap(self, shards: Sequence[int]) -> None:
        def step() -> None:
            mapped = [shard for shard in shards if shard in self._view]
            if mapped:
                self._unmap(mapped)
                raise _Pending("they are still mapped")

        self._until("unmap the shards", step)

    def reload(self) -> None:
        """Wait until a new leader has loaded the records."""

        def read_key() -> object:
            return self._etcd().get(metadata.leader_key(self._topology.root_path))

        former = self._until("read the leader", read_key)
        self._until("elect a leader", lambda: self._reload() if read_key() in (former, None) else None)

    def assign(self, places: Mapping[int, str]) -> None:
        """Map shards to the data nodes with these names."""

        def step() -> None:
            misplaced = [shard for shard, name in places.items() if self._view.get(shard, (name,)) != (name,)]
            if misplaced:
                self._api().unmap(self._topology.cluster, misplaced)
            if any(self._view.get(shard) != (name,) for shard, name in places.items()):
                self._maps().add({**{shard: names[0] for shard, names in self._view.items()}, **places})
                self._reload()

        self._until("change the shard map", step)

    def serve(self, shard: int, node: Node) -> None:
        """Map the shard to the node, and wait until it is Ready there."""
        opener = Opener(self._topology.root_path, self._topology.cluster)

        def begin_opening(_elapsed: float) -> Optional[str]:
            if shard in HoraeDB(node.http, Client()).shards():
                return None
            return "; ".join(opener.request(self._api(), self._etcd(), node.name, [shard], time.monotonic())) or "it isn't listed"

        # The node can replay its log during the election. A node that doesn't answer still gets the shard mapped, and opens it at its return.
        with contextlib.suppress(_Pending, CallFailed):
            self._read(())
            wait(begin_opening, RETRY / 2, INTERVAL / 2)
        self.assign({shard: node.name})

        def step() -> None:
            status = self._shards_of(node).get(shard, "not open")
            if status != READY:
                raise _Pending("; ".join(["it is " + status, *open_mapped_shards(self._topology, self._observation, opener, time.monotonic())]))

        self._until("open shard %d on %s" % (shard, node.host), step, [node.host])

    def set_node_count(self, count: int) -> bool:
        """Return False if the cluster already has this count."""

        def step() -> None:
            if self._entry.min_node_count != count:
                node_count.write(self._etcd(), self._topology.root_path, self._entry, count)
                self._reload()

        differs = self._until("read the node count", lambda: self._entry.min_node_count != count)
        if differs and not self._check_mode:
            self._until("change the node count", step)
        return differs

    def _unmap(self, shards: Sequence[int]) -> None:
        # For up to 5 s after a new cluster has opened its shards, the scheduler would assign an unmapped shard again.
        if self._maps().latest()[0].state != STABLE:
            raise _Pending("HoraeMeta hasn't finished the first assignment of the shards")
        self._api().unmap(self._topology.cluster, shards)

    def _reload(self) -> None:
        """Request an election between two heartbeats, because only a new leader loads the records. Always raises _Pending."""
        topology = self._topology
        successor = transfer.successor(topology, self._observation, transfer.anybody_else, self._member.host)
        if len(topology.members) == 1:
            if self._is_due("election", SINGLE_ELECTION):
                handover.request_election(self._etcd(), topology.root_path)
        elif successor is None:
            raise _Pending(transfer.no_successor_reason(topology, self._observation))
        elif self._arrivals is None:
            self._listen()
        elif self._is_due("election", ELECTION):
            time.sleep(heartbeats.delay_until_gap(self._arrivals, heartbeats.longest_period(topology), time.monotonic()))
            request_transfer(self._member, successor, REQUEST_TIMEOUT)
        raise _Pending("the leader %s hasn't loaded the change" % self._member.host)

    def _listen(self) -> None:
        self._arrivals = []
        if len(self._topology.members) > 1 and len(self._topology.nodes) <= heartbeats.NODES:
            with contextlib.suppress(CallFailed):
                self._arrivals = heartbeats.Heartbeats(self._topology, self._member).listen()

    def _until(self, goal: str, step: Callable[[], Value], nodes: Sequence[str] = ()) -> Value:
        results: List[Value] = []

        def poll(_elapsed: float) -> Optional[str]:
            try:
                self._read(nodes)
                results.append(step())
            except (_Pending, CallFailed) as obstacle:
                return str(obstacle)
            return None

        waited = wait(poll, self._timeout, INTERVAL)
        if not results:
            raise MoveFailed("Couldn't %s within %.0f s: %s. Correct this and run the same command again." % (goal, waited.elapsed, waited.missing))
        return results[0]

    def _read(self, nodes: Sequence[str]) -> None:
        observation = self._cure.mark_hung(observe(self._topology, nodes=nodes, suspects=self._cure.suspects))
        hang = None if self._check_mode else self._cure.act(observation)
        member, cluster = self._topology.member(observation.leader or ""), observation.cluster
        if hang or member is None or cluster is None or cluster.entry is None or cluster.view is None:
            raise _Pending(hang or transfer.no_leader_reason(self._topology, observation))
        self._observation, self._member, self._entry, self._view = observation, member, cluster.entry, cluster.view

    def _shards_of(self, node: Node) -> Mapping[int, str]:
        state = self._observation.node(node.host)
        if state is None or state.shards is None:
            raise _Pending("HoraeDB on %s doesn't answer" % node.host)
        return state.shards

    def _is_due(self, request: str, interval: float) -> bool:
        now = time.monotonic()
        if now < self._due.get(request, now):
            return False
        self._due[request] = now + interval
        return True

    def _api(self) -> HoraeMeta:
        return HoraeMeta(self._member.api, Client())

    def _etcd(self) -> Etcd:
        return Etcd(self._member.etcd, Client())

    def _maps(self) -> StoredMaps:
        return StoredMaps(self._etcd(), self._topology.root_path, self._entry.id)
