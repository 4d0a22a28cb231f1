# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The keeper's care for the shards of a static cluster: open them after a data node's start, and restore forgotten shards.

The keeper can't read the data nodes' disks. So it requests a forgotten shard on its recorded node first, and only maps the shard once the
node reports it as Ready. Without the files of its tables, the shard stays in Opening.
"""

from __future__ import annotations

import time
import uuid
from typing import Callable, Collection, Dict, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.opening import Opener
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, downtime, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import STABLE, MapRefused, StoredMaps
from keeper_decisions import OwnState, Settings
from leader_cure import move_leadership

# Seconds until the next leader must have the written map. A single member needs up to 10 s, and a hung successor is replaced within that time.
LOADED = 20.0

# Name of a data node -> its Ready shards. Only nodes that answer.
ReadyShards = Mapping[str, Collection[int]]


class ShardRepair:
    """Acts through this host's member while it leads. Its methods raise CallFailed."""

    def __init__(self, settings: Settings, log: Callable[[str], None]) -> None:
        self._settings = settings
        self._log = log
        self._opener = Opener(settings.root_path, settings.cluster)
        self.counts = {"repair_done": 0, "repair_failed": 0}

    def open_mapped(self, own: OwnState, ready: ReadyShards) -> str:
        """Request the mapped shards that their data node doesn't list. Return the obstacles."""
        nodes = sorted({names[0] for shard, names in own.view.items() if names[0] in ready and shard not in ready[names[0]]})
        # The polled map may be half a second old.
        view = self._api().shard_nodes(self._settings.cluster) if nodes else {}
        return "; ".join(filter(None, (self._open(node, [shard for shard, names in view.items() if names == (node,)]) for node in nodes)))

    def restore_forgotten(self, own: OwnState, ready: ReadyShards, targets: Optional[Sequence[str]]) -> str:
        """Restore the forgotten shards whose data node is back. Return why the others are still forgotten.

        targets: the members that can take over, or None if the leadership must not move yet.
        """
        forgotten = [shard for shard in range(own.shard_total) if shard not in own.view]
        try:
            if not forgotten or self._maps(own).latest()[0].state != STABLE:
                return ""
            record = self._read_record()
            last_owners = self._maps(own).last_owners()
            reasons = {shard: self._obstacle(shard, record, last_owners.get(shard), ready) for shard in forgotten}
            places = {shard: record.shards[shard] for shard, reason in reasons.items() if not reason}
            if places:
                reasons.update(dict.fromkeys(places, self._map(own, places, targets)))
        except (MapRefused, ValueError) as error:
            reasons = dict.fromkeys(forgotten, str(error))
        return "; ".join("shard %d is forgotten: %s" % entry for entry in reasons.items() if entry[1])

    def _read_record(self) -> assignment.Assignment:
        """Return the assignment record. Raises ValueError if the keeper must not repair."""
        if not self._settings.repair:
            raise ValueError("shard_keeper_repair is false, so run horaedb.cluster.repair")
        record, downtimes = self._etcd().get_many(assignment.key(self._settings.cluster), downtime.key(self._settings.cluster))
        if record is None:
            raise ValueError("there is no assignment record, so run horaedb.cluster.repair")
        # The node may have a new disk or a new name.
        if downtimes is not None and downtime.from_json(downtimes.value):
            raise ValueError("a data node is in a planned downtime, and its end restores the shard")
        return assignment.Assignment.from_json(record.value)

    def _obstacle(self, shard: int, record: assignment.Assignment, last_owner: Optional[str], ready: ReadyShards) -> str:
        """Return why the shard can't be mapped to its recorded node, or an empty text."""
        if record.moving and record.moving.shard == shard:
            return "its move is unfinished, so run horaedb.cluster.rebalance"
        if shard in record.incomplete_shards:
            return "its restore is unfinished, so repeat that playbook"
        node = record.shards.get(shard)
        if node is None or node != last_owner:
            return "the record has it on %s, but the shard map had it last on %s, so run horaedb.cluster.repair" % (node, last_owner)
        others = sorted(name for name, shards in ready.items() if name != node and shard in shards)
        if others:
            return "%s serves it instead of %s, so run horaedb.cluster.repair" % (", ".join(others), node)
        if node not in ready:
            return "its data node %s doesn't answer" % node
        status = self._list_shards(node).get(shard)
        if status is None:
            return self._open(node, [shard]) or "it was requested on %s" % node
        return "" if status == "Ready" else "it is %s on %s. If this lasts, check the disk there" % (status, node)

    def _map(self, own: OwnState, places: Mapping[int, str], targets: Optional[Sequence[str]]) -> str:
        """Write the shards into the map, and let the next leader load it. Return why this isn't done, or an empty text."""
        settings, began = self._settings, journal.now()
        if targets is None or (settings.others and not targets):
            return "the leader is new" if targets is None else "no other member is healthy, voting and in sync"
        version = self._maps(own).add({**{shard: names[0] for shard, names in own.view.items()}, **places})
        if targets:
            move_leadership(settings, targets[0])
        else:
            handover.request_election(self._etcd(), settings.root_path)
        failure = wait(lambda _elapsed: self._load_problem(version), LOADED, settings.interval / 5).missing or ""
        self.counts["repair_failed" if failure else "repair_done"] += 1
        text = "restore " + ", ".join("shard %d on %s" % place for place in places.items())
        self._log("repair: %s: %s" % (text, "failed: " + failure if failure else "done"))
        operation = journal.Operation(uuid.uuid4().hex[:12], "repair", "the shard keeper", settings.member.name, journal.text_of(began))
        entry = journal.JournalEntry(operation).stepped(text, began).closed(journal.FAILED if failure else journal.OK, failure, journal.now(), {}, {})
        journal.append(self._etcd(), settings.cluster, entry)
        return failure

    def _load_problem(self, version: int) -> Optional[str]:
        try:
            loaded = self._api().shard_map(self._settings.cluster)[0]
        except CallFailed as error:
            return str(error)
        return None if loaded >= version else "the leader still uses version %d of the shard map instead of %d" % (loaded, version)

    def _open(self, node: str, shards: Sequence[int]) -> str:
        listed = self._list_shards(node)
        return "; ".join(self._opener.request(self._api(), self._etcd(), node, [shard for shard in shards if shard not in listed], time.monotonic()))

    def _list_shards(self, node: str) -> Dict[int, str]:
        return HoraeDB(self._settings.nodes[node], Client(self._settings.timeout)).shards()

    def _maps(self, own: OwnState) -> StoredMaps:
        return StoredMaps(self._etcd(), self._settings.root_path, own.cluster_id)

    def _api(self) -> HoraeMeta:
        return HoraeMeta(self._settings.member.api, Client(2 * self._settings.timeout))

    def _etcd(self) -> Etcd:
        return Etcd(self._settings.member.etcd, Client(2 * self._settings.timeout))
