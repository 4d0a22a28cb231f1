# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The metrics of the whole cluster. Every keeper reads them itself, so that they have no gaps at an election and alerts can compare the keepers.

A value that can't be read is omitted instead of repeated.
"""

from __future__ import annotations

import contextlib
import json
from collections import Counter
from dataclasses import dataclass
from typing import Collection, Dict, Iterator, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, data_backups, downtime, journal, snapshots
from keeper_decisions import STATIC, Member, Settings
from keeper_metrics import Metric, Sample, by_label
from keeper_reading import read_other

PREFIX = "horaedb_cluster_"
READY, UNAVAILABLE, MISPLACED = "ready", "unavailable", "misplaced"


@dataclass(frozen=True)
class NodeState:
    """The result of the keeper's polls of a data node. `silence`: seconds since its last answer, or None if it answers."""

    ready: Collection[int]
    silence: Optional[float]


def read_cluster_metrics(settings: Settings, nodes: Mapping[str, NodeState]) -> List[Metric]:
    """Read the members, the records and the shard map. `nodes`: by name in HoraeMeta."""
    health = {member.name: _read_health(settings, member) for member in settings.members}
    metrics = [*_node_metrics(settings, nodes), *_member_metrics(settings, health)]
    record, view = None, None
    with contextlib.suppress(CallFailed):
        records = _read_records(settings)
        metrics += _record_metrics(settings, records)
        record = _parse_assignment(records.get(assignment.key(settings.cluster), ""))
    with contextlib.suppress(CallFailed):
        shard_map = HoraeMeta(settings.member.api, Client(2 * settings.timeout)).shard_nodes(settings.cluster)
        view = {shard: names[0] for shard, names in shard_map.items() if names}
    metrics.append(Metric(PREFIX + "has_leader", "Whether a leader returns the shard map.", [({}, view is not None)]))
    if view is not None:
        metrics += _shard_metrics(settings, nodes, view, record)
    return metrics


def _read_health(settings: Settings, member: Member) -> Tuple[bool, bool]:
    """Return whether the member is healthy and voting, and whether it reports itself as leader."""
    try:
        candidate = read_other(settings, member).candidate
    except CallFailed:
        return False, False
    # A successor that reports itself as leader counts as hung, hence the name of the field.
    return candidate.voting, candidate.hung


def _read_records(settings: Settings) -> Dict[str, str]:
    etcd, cluster = Etcd(settings.member.etcd, Client(2 * settings.timeout)), settings.cluster
    keys = (settings.lock_key, assignment.key(cluster), downtime.key(cluster), snapshots.key(cluster))
    stored = {**dict(zip(keys, etcd.get_many(*keys))), **etcd.range(data_backups.prefix(cluster)), **etcd.range(data_backups.schedule_prefix(cluster))}
    return {key: entry.value for key, entry in stored.items() if entry}


def _parse_assignment(text: str) -> Optional[assignment.Assignment]:
    try:
        return assignment.Assignment.from_json(text)
    except ValueError:
        return None


def _timestamp(text: str, field: str = "") -> float:
    """Return the Unix time in a record, or in a field of its JSON. A missing or damaged record gives 0, which counts as overdue."""
    try:
        return journal.time_of(json.loads(text)[field] if field else text).timestamp()
    except (KeyError, TypeError, ValueError):
        return 0.0


def _node_metrics(settings: Settings, nodes: Mapping[str, NodeState]) -> Iterator[Metric]:
    by_host = {settings.host_of(name): node for name, node in nodes.items()}
    answers = {host: node.silence is None for host, node in by_host.items()}
    silences = {host: round(node.silence or 0.0, 1) for host, node in by_host.items()}
    states = {"answering": sum(answers.values()), "silent": len(answers) - sum(answers.values())}
    yield Metric(PREFIX + "nodes", "Data nodes by state.", by_label("state", states))
    yield Metric(PREFIX + "node_up", "Whether the data node answers.", by_label("host", answers))
    yield Metric(PREFIX + "node_silence_seconds", "Time since the last answer of a silent data node, otherwise 0.", by_label("host", silences))
    yield Metric(PREFIX + "certificate_expiry_timestamp_seconds", "End of the HTTPS certificate in the inventory.", by_label("host", settings.certificates))


def _member_metrics(settings: Settings, health: Mapping[str, Tuple[bool, bool]]) -> Iterator[Metric]:
    healthy = {settings.host_of(name): is_healthy for name, (is_healthy, _leads) in health.items()}
    leaders = {settings.host_of(name): is_healthy and leads for name, (is_healthy, leads) in health.items()}
    margin = sum(healthy.values()) - (len(healthy) // 2 + 1)
    yield Metric(PREFIX + "member_healthy", "Whether the member answers, votes and has a quorum.", by_label("host", healthy))
    yield Metric(PREFIX + "member_leader", "Whether the member leads.", by_label("host", leaders))
    yield Metric(PREFIX + "quorum_margin", "Further members that may fail. Negative without a quorum.", [({}, margin)])


def _record_metrics(settings: Settings, records: Mapping[str, str]) -> Iterator[Metric]:
    lock, cluster = records.get(settings.lock_key), settings.cluster
    yield Metric(PREFIX + "operation_running", "Whether a playbook holds the operation lock.", [({}, lock is not None)])
    yield Metric(PREFIX + "operation_start_timestamp_seconds", "Start of that playbook.", [({}, _timestamp(lock, "since"))] if lock else [])
    # With a damaged record no downtime hides an alert.
    with contextlib.suppress(ValueError):
        downtimes = {host: _timestamp(entry.since) for host, entry in downtime.from_json(records.get(downtime.key(cluster), "{}")).items()}
        yield Metric(PREFIX + "downtime_start_timestamp_seconds", "Start of a data node's planned downtime.", by_label("host", downtimes))
    backups: List[Sample] = [({"kind": "metadata"}, _timestamp(records.get(snapshots.key(cluster), ""), "at"))]
    backups += [({"kind": "rows", "host": host}, _timestamp(records.get(data_backups.prefix(cluster) + host, ""))) for host in settings.hosts_with_rows]
    yield Metric(PREFIX + "backup_timestamp_seconds", "Time of the last backup, or 0.", backups)
    yield Metric(PREFIX + "backup_max_age_seconds", "Age at which a backup is overdue, or 0.", by_label("kind", settings.backup_ages))
    schedule = data_backups.schedule_prefix(cluster)
    seconds = records.get(schedule + "seconds", "")
    hosts = (*map(settings.host_of, settings.nodes), data_backups.UPKEEP) if seconds.isdigit() else ()
    failures = {host: bool(records.get("%serrors/%s" % (schedule, host))) for host in hosts}
    yield Metric(PREFIX + "backup_interval_seconds", "Interval of the backup timers.", [({}, int(seconds))] if hosts else [])
    yield Metric(PREFIX + "backup_failed", "Whether the last run of a backup timer has failed.", by_label("host", failures))


def _shard_metrics(settings: Settings, nodes: Mapping[str, NodeState], view: Mapping[int, str], record: Optional[assignment.Assignment]) -> Iterator[Metric]:
    counts = Counter((name, READY if name in nodes and shard in nodes[name].ready else UNAVAILABLE) for shard, name in view.items())
    counts.update((name, MISPLACED) for name, node in nodes.items() for shard in node.ready if view.get(shard, name) != name)
    names = sorted({*nodes, *view.values()})
    states: List[Sample] = [
        ({"host": settings.host_of(name), "state": state}, counts[name, state]) for name in names for state in (READY, UNAVAILABLE, MISPLACED)
    ]
    yield Metric(PREFIX + "shards", "Shards by data node and state.", states)
    yield Metric(PREFIX + "unmapped_shards", "Shards that are missing in the shard map.", [({}, settings.shard_total - len(view))])
    if record and settings.topology_type == STATIC:
        forgotten = Counter(name for shard, name in record.known_to(nodes).shards.items() if shard not in view)
        by_host = {settings.host_of(name): forgotten[name] for name in (*nodes, *forgotten)}
        yield Metric(PREFIX + "forgotten_shards", "Unmapped shards by the data node that has their files.", by_label("host", by_host))
        move = record.moving
        moves: List[Sample] = [({"shard": move.shard, "host": settings.host_of(move.source), "target": settings.host_of(move.target)}, 1)] if move else []
        yield Metric(PREFIX + "shard_moving", "The unfinished move of a shard.", moves)
