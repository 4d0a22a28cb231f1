# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the copies for a recovery, print its losses, and require the operator's consent. This changes nothing; recover.py has the steps."""

from __future__ import annotations

import contextlib
import os
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any, Dict, Iterable, List, Mapping, Sequence, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import archives, recovery_plan, restic, shard_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.recovery_plan import Request, refuse
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import ARCHIVE, BACKUP, DISK, NOTHING, ShardCopy
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.backups import repository_of
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import walk
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import Catalog, StoredCatalog

# Inventory host -> shard, as a text -> the time of its last write.
Disks = Mapping[str, Mapping[str, str]]


def read_disk(context: Context) -> Dict[str, Dict[str, str]]:
    folders, times = layout.Folders.below(context.node.wal_dir, context.node.store_dir), {}
    for shard, log in layout.numbered(folders.manifest).items():
        if layout.names_in(log):
            last_write = max(stat.st_mtime for _path, stat in walk([log, "%s/%d" % (folders.wal, shard)]))
            times[str(shard)] = journal.text_of(datetime.fromtimestamp(last_write, timezone.utc))
    return {"disk": times}


def plan_recovery(context: Context, inputs: Mapping[str, str], consent: str, empty: Sequence[str], disks: Disks, snapshot: Sequence[str]) -> Dict[str, Any]:
    """Return the `copies` to restore, and the `key` of the request. empty: hosts without their disk. snapshot: the shards' tables for archives."""
    topology, request = context.topology, Request(**inputs)
    _refuse_request(context, request, snapshot)
    record = assignment.read(topology, REQUEST_TIMEOUT) if context.had_quorum else None
    catalog = StoredCatalog(topology).read() if context.had_quorum else Catalog({}, {}, {})
    pending = record.recovery if record else None
    is_resumed = pending is not None and pending.request == request.key
    lost = recovery_plan.lost_shards(topology, record, empty) if record else set()
    if pending and is_resumed and pending.is_placed and not lost:
        context.messages.append("An earlier run has restored the shards, so this run keeps their rows and only finishes.")
        return {"copies": [], "key": request.key}
    if record is None and recovery_plan.has_user_tables(catalog):
        refuse("record", "The cluster has no assignment record. Run horaedb.cluster.site first")
    rewound = recovery_plan.named_shards(request, topology.shard_total)
    unfinished = set(record.incomplete_shards if record else ())
    is_new = not (rewound or lost or unfinished or empty or recovery_plan.has_user_tables(catalog))
    if is_new or (len(unfinished) == topology.shard_total and not lost):
        rewound = set(range(topology.shard_total))
    shards = sorted(lost | rewound | unfinished)
    if not shards and not empty:
        if request.time:
            refuse("nothing_lost", "No shard is lost, so horaedb_recover_time needs horaedb_recover_shards")
        context.warnings.append("No shard is lost, so this run restores nothing. To replace shards by their copies, set horaedb_recover_shards.")
        return {"copies": [], "key": request.key}
    owners = record.shards if record else {}
    _refuse_living_nodes(context, set(owners.values()))
    places = recovery_plan.targets(topology, owners, shards, request.moves)
    saved = [replace(copy, target=copy.target or places[copy.shard]) for copy in _find_copies(context, request, shards, catalog, disks, snapshot)]
    for host in sorted({copy.target for copy in saved} - set(context.play_hosts)):
        refuse("limit", "The recovery needs %s. Run horaedb.cluster.recover with all data nodes" % host)
    copies = recovery_plan.with_tables(saved, catalog, rewound)
    context.messages += recovery_plan.describe(saved, copies, catalog, context.clock())
    context.changed = context.check_mode
    has_consent = consent == topology.cluster or (is_resumed and unfinished.issuperset(shards))
    if recovery_plan.has_user_tables(catalog) and not has_consent and not context.check_mode:
        refuse("consent", "To accept the losses above, add -e horaedb_recover_accept_loss=%s" % topology.cluster)
    return {"copies": [copy.to_json() for copy in copies], "key": request.key}


def _refuse_request(context: Context, request: Request, snapshot: Sequence[str]) -> None:
    if not context.topology.static or not all(map(shard_copy.is_local, context.topology.nodes)):
        refuse("remote", "Only shards of a static cluster with local storage can be recovered. For the metadata, run horaedb.cluster.restore")
    if request.moves and request.source == DISK:
        refuse("source", "horaedb_shard_moves has no effect with horaedb_recover_from=disk. Remove it")
    if request.source not in (BACKUP, DISK, NOTHING) and not request.source.startswith("/"):
        refuse("source", "horaedb_recover_from is '%s'. Write backup, disk, nothing, or the absolute path of archives" % request.source)
    if snapshot and not request.source.startswith("/"):
        refuse("source", "horaemeta_restore_from has no effect with horaedb_recover_from=%s. Remove it" % request.source)


def _refuse_living_nodes(context: Context, owners: Set[str]) -> None:
    for name in sorted(owners - {node.name for node in context.topology.nodes}):
        address, _colon, port = name.rpartition(":")
        with contextlib.suppress(CallFailed):
            Client().connect(address, int(port))
            refuse("alive", "The data node %s still runs. Put it back into the group horaedb and run horaedb.cluster.remove_node, or stop it" % name)


def _refuse_other_total(context: Context, copies: Iterable[ShardCopy]) -> None:
    for total in {copy.shard_total for copy in copies} - {context.topology.shard_total}:
        refuse("shard_total", "The copy has %d shards. Set horaemeta_default_cluster_shard_total to %d" % (total, total))


def _find_copies(context: Context, request: Request, shards: Sequence[int], catalog: Catalog, disks: Disks, snapshot: Sequence[str]) -> List[ShardCopy]:
    total, before = context.topology.shard_total, request.before
    if request.source == BACKUP:
        return _find_backups(context, shards, before)
    if request.source == NOTHING:
        return [ShardCopy(shard, total, NOTHING) for shard in shards]
    if not snapshot and len(shards) == total and not recovery_plan.has_user_tables(catalog) and not (catalog.shards and context.was_down):
        refuse("snapshot", "This cluster has no tables. Name a snapshot of backup.yml on the controller: -e horaemeta_restore_from=PATH")
    described = list(map(ShardCopy.from_json, snapshot)) or shard_copy.describe_shards(catalog)
    _refuse_other_total(context, described)
    places = {} if request.source == DISK else archives.find(request.source, context.topology.cluster, shards, before)
    copies = []
    for copy in (described[shard] for shard in shards):
        holders = sorted((times[str(copy.shard)], host) for host, times in disks.items() if str(copy.shard) in times)
        if copy.shard in places:
            archive = places[copy.shard]
            copies.append(replace(copy, kind=ARCHIVE, place=archive, at=archives.saved_at(archive), size=os.path.getsize(archive)))
        elif holders:
            copies.append(replace(copy, kind=DISK, at=holders[-1][0], target=holders[-1][1]))
        elif context.restic_environment and any(str(shard) in times for times in disks.values() for shard in shards):  # another node has died too
            copies += _find_backups(context, [copy.shard], before)
        elif copy.records and not os.path.isfile(request.source):
            refuse("none", "Shard %d isn't in horaedb_recover_from=%s. Mount the disk or add the missing archive" % (copy.shard, request.source))
        else:
            copies.append(ShardCopy(copy.shard, total, NOTHING))
    return copies


def _find_backups(context: Context, shards: Sequence[int], before: str) -> List[ShardCopy]:
    repository = repository_of(context)
    snapshots = repository.snapshots()

    def read(shard: int) -> ShardCopy:
        own = [snapshot for snapshot in snapshots if snapshot.name == restic.shard_name(shard)]
        if not own:
            refuse("none", "%s has no backup of shard %d. To give up all lost shards, add -e horaedb_recover_from=nothing" % (repository.place, shard))
        if own[0].at > before:
            refuse("none", "The oldest backup of shard %d is from %s. Correct horaedb_recover_time" % (shard, own[0].at))
        place = max(snapshot for snapshot in own if snapshot.at <= before).id
        copy = replace(ShardCopy.from_json(repository.read(place, shard_copy.FILE)), place=place)
        _refuse_other_total(context, [copy])
        return copy

    with ThreadPoolExecutor(4) as pool:
        return list(pool.map(read, shards))
