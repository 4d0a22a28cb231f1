# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restore shards on any data nodes, as plan_recovery.py has planned.

fetch_shards      on each target    unpacks and checks the copies, while the cluster serves
begin_recovery    once              records the recovery, and unmaps the shards
install_shards    on each node      moves former files of the shards to replaced-<time>, and gives the copies their names
end_recovery      once              writes the shards' tables and owners, and opens them

The change of the owners is one write to etcd. Before it, another run repeats all steps; afterwards it only opens the shards.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import shutil
from dataclasses import replace
from typing import Dict, List, Sequence, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import archives, recovery_plan, restic
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.recovery_plan import refuse
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import ARCHIVE, BACKUP, DISK, ShardCopy
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_system import sync_file_system
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout, live_copy, manifest, ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import shard_locks
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.backups import repository_of
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_shard import current_process, leader_of, read_record
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.reconcile_tables import reconcile_tables
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import SILENT_AFTER
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import files, tables
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import ARRIVED, LEFT, ShardFiles
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import RESERVE, size_text
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment, Recovery
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import StoredCatalog
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.downtime import record_downtime
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify


def fetch_shards(context: Context, copies: Sequence[str]) -> Dict[str, List[int]]:
    """Return the ids of the tables that are `absent` from the files."""
    node, planned = context.node, list(map(ShardCopy.from_json, copies))
    own, absent = [copy for copy in planned if copy.target == context.host and copy.kind in (BACKUP, ARCHIVE)], set()
    if context.host in context.play_hosts[:1]:
        context.renew_lock("fetch the shards", int(restic.time_limit(sum(copy.size for copy in planned))))
    if not own or not context.may_change():
        return {"absent": []}
    context.changed = True
    context.horaedb.create_directories()
    with work_lock.locked():
        folder, unpacked = _fetched(context), {}
        shutil.rmtree(folder, ignore_errors=True)
        needed, free = RESERVE + sum({copy.place: copy.size for copy in own}.values()), shutil.disk_usage(node.store_dir).free
        if free < needed:
            refuse("space", "%s has %s free, but needs %s. Free space, or set horaedb_shard_moves" % (node.host, size_text(free), size_text(needed)))
        for copy in own:
            place = "%s/%d" % (folder, copy.shard)
            if copy.kind == BACKUP:
                repository_of(context).restore(copy.place, place, copy.size)
            elif copy.kind == ARCHIVE:
                if copy.place not in unpacked:
                    unpacked[copy.place] = archives.unpack(copy.place, place + ".archive")
                _take_shard(unpacked[copy.place], Folders.below(place, place), copy)
                absent |= _absent_tables(Folders.below(place, place), copy)
            live_copy.drop_other_tables(Folders.below(place, place), copy.shard, {table.id for table in copy.tables})
    return {"absent": sorted(absent)}


def begin_recovery(context: Context, copies: Sequence[str], key: str) -> None:
    topology, shards = context.topology, [ShardCopy.from_json(copy).shard for copy in copies]
    if not shards or not context.may_change():
        return
    if assignment.read(topology, REQUEST_TIMEOUT) is None:  # a new cluster
        try:
            cluster = context.wait_until_healthy()
        except verify.Failed as failure:  # with a hung member, the playbook would take the procedure as paused
            raise ProcedureFailed("%s\nRun the same command again." % failure) from failure
        verify.write_record(topology, cluster, verify.assignment_of(topology, cluster), REQUEST_TIMEOUT)
    context.renew_lock("restore the shards %s" % ", ".join(map(str, shards)))

    def begin(record: Assignment) -> Assignment:
        return replace(record, recovery=Recovery(key, shards), moving=None if record.moving and record.moving.shard in shards else record.moving)

    assignment.change(topology, begin, REQUEST_TIMEOUT, Patience())
    leader_of(context).unmap(shards)
    schemas = {name: record for copy in copies for name, record in ShardCopy.from_json(copy).schemas.items()}
    if schemas and len(shards) == topology.shard_total and schemas.keys() != StoredCatalog(topology).read().schemas.keys():
        StoredCatalog(topology).replace_schemas(schemas)
        leader_of(context).reload()  # a data node reads the schema's id at its start
    context.changed = True


def install_shards(context: Context, copies: Sequence[str]) -> None:
    """A process never gets a log that it has had before (rebalance/files.py), so such a node is restarted."""
    if not context.may_change():
        return
    if copies and not read_record(context).incomplete_shards:
        raise ProcedureFailed("Another run has changed the assignment record. Run the same command again.")
    node, planned = context.node, list(map(ShardCopy.from_json, copies))
    catalog, record = StoredCatalog(context.topology).read(), read_record(context)
    replaced = [copy for copy in planned if not (copy.kind == DISK and copy.target == context.host)]
    shards = {copy.shard: ShardFiles(node, copy.shard, {*copy.tables, *catalog.of_shards(copy.shard)}) for copy in replaced}
    is_target = any(copy.target == context.host for copy in planned)
    former = [shard for shard, shard_files in shards.items() if any(map(os.path.isdir, shard_files.logs)) or record.shards[shard] == node.name]
    if not (is_target or former or context.was_down):
        return
    context.renew_lock("install the shards on %s" % context.host)
    context.changed, aside = True, data_copy.REPLACED + journal.text_of(context.clock())
    with work_lock.locked():
        is_stopped = bool(observe(context.topology, members=(), nodes=[context.host]).silent_nodes) or not all(map(os.path.isdir, node.data_folders))
        if is_stopped:
            context.horaedb.stop(protection=context.shard_protection() if leader_of(context).mapped_shards(node) else None)
            shard_locks.release(context.topology, node)
            _create_roots(context)
        for shard in former:
            shards[shard].write_note(LEFT, process=current_process(context))
            shards[shard].move_aside(shards[shard].logs, aside)
        if not is_stopped and any(shard_files.note.get("process") == current_process(context) for shard_files in shards.values()):
            ready = context.serves(leader_of(context).mapped_shards(node))
            context.horaedb.restart_unchanged(ready=ready, protection=context.shard_protection(silent_after=SILENT_AFTER))
        for copy in replaced:
            if copy.target == context.host or shards[copy.shard].note:
                shards[copy.shard].move_aside(shards[copy.shard].stored, aside)
                shards[copy.shard].remove()
        for copy in planned:
            if copy.target == context.host:
                _install(context, copy)
        shutil.rmtree(_fetched(context), ignore_errors=True)
    if os.path.isdir(os.path.join(node.wal_dir, aside)):
        context.messages.append("%s keeps the former files in %s until you delete them." % (context.host, os.path.join(node.wal_dir, aside)))


def start_recovered_node(context: Context) -> None:
    if context.proxy.is_stale and context.was_down:
        context.proxy.restart()  # HoraeDB's staged generation may use its new port
    context.horaedb.start()


def end_recovery(context: Context, copies: Sequence[str], absent: Sequence[int]) -> None:
    if not context.may_change():
        return
    context.renew_lock("open the restored shards")
    topology, missing = context.topology, set(absent)
    planned = [replace(copy, records=[table.record for table in copy.tables if table.id not in missing]) for copy in map(ShardCopy.from_json, copies)]
    with work_lock.locked():
        if planned:
            _write_tables(context, planned)
            _change_owners(context, planned)
            shard_locks.release_removed(topology)
        record, leader = read_record(context), leader_of(context)
        owners = {shard: record.shards[shard] for shard in (record.recovery.shards if record.recovery else ())}
        leader.assign(owners)
    cluster = observe(topology).cluster
    for host in cluster.downtimes if cluster else ():
        node = topology.node(host)
        if node is None or node.name in owners.values():
            record_downtime(topology, host, None, REQUEST_TIMEOUT)
    context.changed = bool(owners)


def query_recovered_tables(context: Context, forget_tables: bool = False) -> None:
    """Query each restored table of this data node."""
    record, leader = read_record(context), leader_of(context)
    shards = [shard for shard in (record.recovery.shards if record.recovery else ()) if record.shards[shard] == context.node.name]
    if shards and context.may_change():
        reconcile_tables(context, forget_tables)
        for shard in shards:
            leader.serve(shard, context.node)
        entries = [table for shard_tables in leader.tables(*shards).values() for table in shard_tables]
        tables.refresh_routes(context.topology.nodes, entries, context.login, context.wait_timeout)
        tables.read_all(context.node, entries, context.login, context.wait_timeout)
        context.messages.append("%s serves the shards %s, and their %d tables answer." % (context.host, ", ".join(map(str, shards)), len(entries)))


def _fetched(context: Context) -> str:
    """Not inside the store, whose folder would let HoraeDB start on an empty disk."""
    return os.path.join(context.node.store_dir, data_copy.STAGED)


def _take_shard(source: Folders, target: Folders, copy: ShardCopy) -> None:
    """Move the files of the copy's tables, and then its logs."""
    folders = ["%s%d/%d" % (parent, table.schema_id, table.id) for table in copy.tables for parent in ("", layout.SNAPSHOTS + "/")]
    logs = [(source.wal, target.wal, str(copy.shard)), (source.manifest, target.manifest, str(copy.shard))]
    for origin, root, folder in (*((source.store, target.store, folder) for folder in folders), *logs):
        if os.path.isdir(os.path.join(origin, folder)):
            os.makedirs(os.path.dirname(os.path.join(root, folder)), exist_ok=True)
            shutil.move(os.path.join(origin, folder), os.path.join(root, folder))


def _absent_tables(folders: Folders, copy: ShardCopy) -> Set[int]:
    """The names are compared too, because the archive and the metadata may come from two clusters."""
    names = {table.id: table.name for table in manifest.read_tables(folders)}
    for table in copy.tables:
        if names.get(table.id, "") not in ("", table.name):
            refuse("foreign", "%s comes from another cluster: it has %s in the place of %s. Choose another copy" % (copy.place, names[table.id], table.name))
    return {table.id for table in copy.tables if names and not table.is_partitioned and not names.get(table.id)}


def _install(context: Context, copy: ShardCopy) -> None:
    node, place = context.node, "%s/%d" % (_fetched(context), copy.shard)
    roots, shard_files = Folders.below(node.wal_dir, node.store_dir), ShardFiles(node, copy.shard, copy.tables)
    if copy.kind in (BACKUP, ARCHIVE) and not os.path.isdir(place):
        raise ProcedureFailed("%s on %s is gone. Run the same command again." % (place, node.host))
    _take_shard(Folders.below(place, place), Folders(os.path.join(roots.wal, files.STAGED), os.path.join(roots.manifest, files.STAGED), roots.store), copy)
    for root in files.roots(node).values():
        _give_to_user(context, root)
        sync_file_system(root)
    shard_files.install_logs()
    shard_files.write_note(ARRIVED)


def _create_roots(context: Context) -> None:
    context.horaedb.create_directories()
    for root in files.roots(context.node).values():
        os.makedirs(root, mode=0o750, exist_ok=True)
    for directory in context.data_dirs:  # a disk from another host has other numeric owners
        for name in ownership.own_names(directory, ownership.DATA["horaedb"]):
            _give_to_user(context, os.path.join(directory, name))


def _give_to_user(context: Context, path: str) -> None:
    account = pwd.getpwnam(context.node.user)
    for entry in (path, *(os.path.join(parent, name) for parent, folders, names in os.walk(path) for name in (*folders, *names))):
        with contextlib.suppress(FileNotFoundError):  # HoraeDB may run
            if os.lstat(entry).st_uid != account.pw_uid:
                os.lchown(entry, account.pw_uid, account.pw_gid)


def _write_tables(context: Context, copies: Sequence[ShardCopy]) -> None:
    stored = StoredCatalog(context.topology)
    catalog = stored.read()
    stored.reserve_ids(max((table.id for copy in copies for table in copy.tables), default=0))
    deleted = recovery_plan.deleted_tables(copies, catalog)
    for table in deleted:
        stored.delete(table)
    context.messages += recovery_plan.list_names("Removed from HoraeMeta, because no copy has them", [table.name for table in deleted])
    for copy in copies:
        taken = [table for table in copy.tables if not stored.add(table)]
        stored.set_tables(copy.shard, [table for table in copy.tables if table not in taken])
        context.warnings += recovery_plan.list_names("These tables weren't restored, because a client has just created them", [table.name for table in taken])


def _change_owners(context: Context, copies: Sequence[ShardCopy]) -> None:
    names = {node.host: node.name for node in context.topology.nodes}
    owners = {copy.shard: names[copy.target] for copy in copies}

    def place(record: Assignment) -> Assignment:
        recovery, moved = record.recovery and replace(record.recovery, is_placed=True), tuple(sorted({*record.moved, *owners}))
        return replace(record, shards={**record.shards, **owners}, nodes=tuple(names.values()), moved=moved, recovery=recovery)

    if context.may_change():
        assignment.change(context.topology, place, REQUEST_TIMEOUT, Patience())
