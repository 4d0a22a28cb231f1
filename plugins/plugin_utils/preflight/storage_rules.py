# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the data nodes' remote storage: compare the nodes with each other and with the running cluster, and find the owner. Pure."""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass, replace
from typing import Any, Dict, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, by_value, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import owner_mark
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store import OWNER
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store_checks import place_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import live_rules, running_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState

# Seconds. Rows without a timestamp get the time of the node that receives them.
CLOCKS_APART = 10

TAKE = "horaedb_cluster_take_storage"
TYPE, ENDPOINT, BUCKET, PREFIX = ("analytic.storage.object_store." + key for key in ("type", "endpoint", "bucket", "prefix"))


@dataclass(frozen=True)
class StorageFacts:
    """The input of these rules. `tried`: host -> `storage` as returned by M(storage_check). `taken`: the storage that the operator takes over, or empty."""

    topology: Topology
    observation: Observation
    states: Mapping[str, HostState]
    tried: Mapping[str, Mapping[str, Any]]
    taken: str = ""

    @property
    def machines(self) -> Dict[str, str]:
        """Host -> digest of its machine ID. The ID itself is confidential and shouldn't leave the machine."""
        machine_ids = {host: state.machine for host, state in self.states.items() if state.machine}
        return {host: hashlib.sha256(machine.encode()).hexdigest()[:16] for host, machine in machine_ids.items()}

    @property
    def running(self) -> Dict[str, str]:
        """Host of a member -> its current peer URL, or the inventory's if unknown."""
        return {member.host: running_rules.peer_url(self.states, member) for member in self.topology.members}

    @property
    def fresh(self) -> bool:
        """No cluster is running and all members' disks are empty, so HoraeMeta would start from nothing."""
        members = self.topology.members
        all_empty = all(member.host in self.states and not self.states[member.host].member_holds for member in members)
        return bool(members) and all_empty and not self.observation.is_running

    @property
    def new(self) -> bool:
        """No data node has ever joined the cluster."""
        return self.fresh or (self.observation.is_running and not live_rules.known_nodes(self.observation))

    def of(self, key: str) -> Any:
        """Return the first value of this key that isn't None."""
        return next((result[key] for result in self.tried.values() if result.get(key) is not None), None)

    @property
    def owner(self) -> Optional[Mapping[str, Any]]:
        owner = self.of("owner")
        return owner if isinstance(owner, Mapping) else None

    @property
    def place(self) -> str:
        """Bucket and prefix of the storage."""
        return str(self.of("store") or "").rpartition(" ")[2]

    @property
    def files(self) -> List[Mapping[str, str]]:
        """The settings of the running data nodes, see HostState."""
        return [self.states[host].runs["horaedb"] for host in self.tried if host in self.states and "horaedb" in self.states[host].runs]

    @property
    def configured(self) -> str:
        """Endpoint, bucket and prefix that the inventory defines."""
        return str(self.of("store") or "").partition(" ")[2]

    @property
    def former(self) -> List[str]:
        """Endpoint, bucket and prefix of each running data node."""
        return [_object_location(file) for file in self.files if file.get(BUCKET)]

    @property
    def ours(self) -> bool:
        # If all members' hosts were reinstalled, their machine IDs differ from the mark. Then a data node that already uses this storage proves the
        # ownership, if the members are empty or a data node is running. Otherwise the whole cluster may be a clone.
        serves = any(node.reachable for node in self.observation.nodes)
        machines = {} if self.configured in self.former and (self.fresh or serves) else self.machines
        return self.owner is not None and owner_mark.is_ours(self.topology, machines, self.running, self.owner)

    @property
    def take_over(self) -> str:
        return "or take it over, if no cluster uses it, with -e %s=%s." % (TAKE, self.place)


def _object_location(file: Mapping[str, str]) -> str:
    """Return endpoint, bucket and prefix from the settings of a running data node."""
    table = {"type": file.get(TYPE), "endpoint": file.get(ENDPOINT), "bucket": file[BUCKET], "prefix": file.get(PREFIX)}
    return place_of(table).partition(" ")[2]


def reported(storage: StorageFacts) -> List[Finding]:
    """Return the findings of storage_check. Equal findings of several nodes are combined."""
    hosts: Dict[Finding, List[str]] = {}
    for host, result in storage.tried.items():
        for entry in result.get("findings", ()):
            hosts.setdefault(Finding(**dict(entry, hosts=())), []).append(host)
    return [replace(finding, hosts=tuple(names)) for finding, names in hosts.items()]


@rule("store.differs")
def stores_differ(storage: StorageFacts) -> Faults:
    yield from _differ(storage, "store", "horaedb_object_store", "object store")


@rule("wal.differs")
def wals_differ(storage: StorageFacts) -> Faults:
    yield from _differ(storage, "wal", "horaedb_wal", "WAL")


def _differ(storage: StorageFacts, key: str, variable: str, label: str) -> Faults:
    pairs = [(host, result[key]) for host, result in storage.tried.items() if result.get(key)]
    if len({place for _host, place in pairs}) > 1:
        yield (
            tuple(host for host, _place in pairs),
            "the data nodes have different places for the %s (%s); a shard that moves would not find its data." % (label, by_value(pairs)),
            "Give %s one value for all data nodes." % variable,
        )


@rule("store.foreign")
def foreign_store(storage: StorageFacts) -> Faults:
    if storage.owner is None or storage.ours or storage.taken == storage.place:
        return
    yield (
        tuple(storage.tried),
        "%s belongs to another cluster: %s. Both would write the same object names." % (storage.place, owner_mark.described(storage.owner)),
        "Set horaedb_object_store.prefix (or bucket) to one of its own, %s" % storage.take_over,
    )


@rule("store.used")
def used_store(storage: StorageFacts) -> Faults:
    if not storage.of("holds") or storage.owner is not None or not storage.new or storage.taken == storage.place:
        return
    yield (
        tuple(storage.tried),
        "the cluster is new, and there are objects in %s that carry no mark of a cluster; HoraeDB would write over them." % storage.place,
        "Set horaedb_object_store.prefix to an empty one, remove the objects, %s" % storage.take_over,
    )


@rule("store.moved")
def moved_store(storage: StorageFacts) -> Faults:
    """Find a new, empty storage of an existing cluster. A data node would start there without its tables and without an error."""
    if storage.new or storage.owner is not None or storage.of("holds") is None or storage.taken == storage.place:
        return
    former = storage.former
    if storage.configured in former:
        return
    # The cluster is older than the marks, and its former storage is unknown or has only changed its endpoint.
    if storage.of("holds") and (not former or storage.place in [location.rpartition(" ")[2] for location in former]):
        return
    yield (
        tuple(storage.tried),
        "the cluster has its objects in %s, and %s doesn't carry its mark: HoraeDB would start without its tables."
        % (former[0] if former else "another place", storage.configured),
        "Set horaedb_object_store back. If all objects were copied there while the cluster is stopped, copy %s as well%s"
        % (OWNER, "." if former else "; " + storage.take_over),
    )


@rule("store.copied")
def copied_store(storage: StorageFacts) -> Faults:
    """Find a copy that the running data nodes don't write to. The same bucket and prefix at another endpoint may be the same storage."""
    running = [node.host for node in storage.observation.nodes if node.reachable]
    files = [storage.states[host].runs.get("horaedb", {}) for host in running if host in storage.states]
    places = {_object_location(file).rpartition(" ")[2] for file in files if file.get(BUCKET)}
    # For hosts outside of this run, only the mark contains the storage.
    others = {*places, (storage.owner or {}).get("place") or storage.place} - {storage.place}
    if storage.ours and running and others and storage.taken != storage.place:
        yield (
            tuple(storage.tried),
            "%s is a copy of %s, to which the data nodes write: it lacks the rows that they have written since."
            % (storage.place, ", ".join(sorted(others))),
            "Set horaedb_object_store back, and run horaedb.cluster.stop. Then copy the objects, set the new value, and run horaedb.cluster.site.",
        )


@rule("wal.moved")
def moved_wal(storage: StorageFacts) -> Faults:
    """Find new brokers without the cluster's WAL, which has the only copy of unflushed rows. Brokers may change, as long as the topics are there.

    Another HoraeDB has the same topic names, so the mark contains Kafka's cluster ID.
    """
    brokers = str(storage.of("wal") or "").partition("Kafka ")[2].split(", ")
    if brokers == [""]:
        return
    texts = (file.get("analytic.wal.kafka.client.boost_brokers", "") for file in storage.files)
    former = sorted({broker for text in texts for broker in re.findall(r'[^\[\]", ]+', text)})
    # If no data node is running, an assignment record proves that the cluster was in use and has topics.
    has_record = storage.observation.cluster is not None and storage.observation.cluster.record is not None
    marked_id = (storage.owner or {}).get("kafka") if storage.ours else None
    same_kafka = not marked_id or storage.of("kafka") in (None, marked_id)
    if not (former or has_record) or set(former) & set(brokers) or (storage.of("topics") and same_kafka):
        return
    yield (
        tuple(storage.tried),
        "the cluster has its WAL on %s, and %s have no topic of it: rows that weren't flushed would be gone."
        % ("the brokers " + ", ".join(former) if former else "other brokers", ", ".join(brokers)),
        "Set horaedb_wal back.",
    )


@rule("wal.joining")
def nodes_joining(storage: StorageFacts) -> Faults:
    """Refuse to add several data nodes at once. A node that joins takes shards from others, and the next one may return them to their former owner."""
    topology, observed = storage.topology, storage.observation
    if topology.static or observed.cluster is None or observed.cluster.record is None:
        return
    known_names, reachable = live_rules.known_nodes(observed), [node.host for node in observed.nodes if node.reachable]
    new = [node.host for node in topology.nodes if node.name not in known_names and node.host in storage.tried and node.host not in reachable]
    former_owners = moved_shards.former_owners(topology, observed)
    if len(new) > 1:
        yield (
            new,
            "they would join at once, and HoraeDB may lose rows of a shard that comes back to a process that gave it away.",
            "Add one at a time: take %s out of the group horaedb for this run." % ", ".join(new[1:]),
        )
    elif new and former_owners:
        yield (
            new,
            "%s gave shards to other data nodes while running, and HoraeDB may lose rows of a shard that comes back to the same process."
            % ", ".join(former_owners),
            "Take %s out of the group horaedb, run horaedb.cluster.site, which restarts them, and add it after that." % new[0],
        )


@rule("store.members-empty")
def members_lost(storage: StorageFacts) -> Faults:
    """Refuse empty members if the remote storage has data. live_rules.members_lost does the same for local disks."""
    contents = [name for name, present in (("objects", storage.of("holds")), ("topics", storage.of("topics"))) if present]
    if not (storage.ours and storage.fresh and contents) or storage.taken == storage.place:
        return
    yield (
        tuple(member.host for member in storage.topology.members),
        "HoraeMeta's data directories are empty, while this cluster's storage (%s) has %s. An empty HoraeMeta would overwrite them."
        % (storage.place, " and ".join(contents)),
        "Restore HoraeMeta from a snapshot (docs/backup.md). If you don't need the data, remove the objects below the prefix, with the object %s, "
        "and the WAL's topics." % (storage.place + "/" + OWNER),
    )


@rule("wal.topics")
def used_topics(storage: StorageFacts) -> Faults:
    topics = storage.of("topics")
    if not topics or not storage.new or storage.ours:
        return
    topic_list = ", ".join(topics[:4]) + (" and %d more" % (len(topics) - 4) if len(topics) > 4 else "")
    yield (
        tuple(storage.tried),
        "the cluster is new, and the brokers already have topics of HoraeDB (%s). Their names don't include the cluster, so both clusters would write "
        "to the same topics."
        % topic_list,
        "Set horaedb_wal.kafka.client.boost_brokers to other brokers: each HoraeDB cluster needs its own. If no cluster uses them any more, "
        "delete them: kafka-topics.sh --bootstrap-server BROKER --delete --topic '(wal|manifest)_(data|meta)_[0-9]+'.",
    )


@rule("clock.apart", WARNING)
def clocks_apart(storage: StorageFacts) -> Faults:
    offsets = {host: float(result["offset"]) for host, result in storage.tried.items() if result.get("offset") is not None}
    if not offsets or max(offsets.values()) - min(offsets.values()) <= CLOCKS_APART:
        return
    lowest = min(offsets.values())
    pairs: List[Tuple[str, object]] = [(host, "%+d s" % round(offset - lowest)) for host, offset in offsets.items()]
    yield (
        tuple(offsets),
        "the clocks of the data nodes differ (%s); rows get the time of the node that receives them." % by_value(pairs),
        "Run a time service on all of them (systemctl enable --now systemd-timesyncd, or chrony).",
    )


def claim(storage: StorageFacts) -> Optional[Dict[str, Any]]:
    """Return the mark to write once all rules pass. None if there is no remote object store or the mark is up to date."""
    if storage.of("holds") is None:
        return None
    own_mark = storage.owner if storage.ours else None
    mark = owner_mark.mark_of(storage.topology, storage.machines, storage.running, storage.place, storage.of("kafka") or "", own_mark)
    return None if mark == storage.owner else mark
