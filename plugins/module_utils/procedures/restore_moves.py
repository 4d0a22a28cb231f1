# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restore metadata or rows that were saved before a shard was moved."""

from __future__ import annotations

import os
from dataclasses import replace
from typing import Dict, List, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_shard import leader_of, remove_files
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import SILENT_AFTER
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import files
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import ARRIVED, INCOMING, LEFT, Notes, ShardFiles
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed, parse_moves
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy


def read_move_notes(context: Context) -> Dict[str, Notes]:
    return {"notes": files.read_notes(context.node)}


def locate_moved_shards(context: Context, notes: Mapping[str, Notes], named: str = "") -> Dict[str, Dict[str, str]]:
    """Return the host of each moved shard, or refuse. notes: by host. named: the owners according to the operator."""
    places = {str(shard): host for shard, host in parse_moves(named, range(context.topology.shard_total), list(notes)).items()}
    for shard in sorted({shard for host_notes in notes.values() for shard in host_notes} - set(places)):
        states = {host: host_notes[shard]["state"] for host, host_notes in notes.items() if shard in host_notes}
        owners = [host for host, state in states.items() if state == ARRIVED]
        if len(owners) != 1 or INCOMING in states.values():
            raise MoveFailed(
                "The owner of the moved shard %s is unknown: %s has %s. Include all data nodes in this run, or name it in horaedb_shard_moves (docs/backup.md)."
                % (shard, files.NOTES, ", ".join("'%s' on %s" % (state, host) for host, state in states.items()))
            )
        places[shard] = owners[0]
        context.messages.append("Shard %s was moved, and stays on %s." % (shard, owners[0]))
    return {"places": places}


def follow_moves(context: Context, places: Mapping[str, str]) -> None:
    """Write the current hosts of the moved shards into restored metadata."""
    names = {node.host: node.name for node in context.topology.nodes}
    owners = {int(shard): names[host] for shard, host in places.items()}

    def transform(record: Assignment) -> Assignment:
        return replace(record, shards={**record.shards, **owners}, moving=None, moved=tuple(sorted(owners)))

    if context.may_change():
        assignment.change(context.topology, transform, REQUEST_TIMEOUT, Patience())
        leader_of(context).assign(owners)
        context.changed = True


def release_moved_shards(context: Context, places: Mapping[str, str]) -> None:
    """Restart this data node if the restored metadata made it open a shard that has left. It holds the shard's lock until then."""
    for shard, note in files.read_notes(context.node).items():
        state = ARRIVED if places[shard] == context.host else LEFT
        if note["state"] != state and context.may_change():
            ShardFiles(context.node, int(shard), ()).write_note(state)
    if any(places.get(str(shard), context.host) != context.host for shard in HoraeDB(context.node.http, Client()).shards()):
        context.horaedb.restart_unchanged(protection=context.shard_protection(silent_after=SILENT_AFTER))


def tables_missing_in_copy(context: Context, archive: str, sources: Mapping[str, str]) -> List[str]:
    """Return the tables of the shards that came to this data node after the copy was made. sources: data directory -> its path in the archive."""
    record = assignment.read(context.topology, REQUEST_TIMEOUT)
    shards = [shard for shard in record.moved if record.shards[shard] == context.node.name] if record else []
    if not shards or not files.roots(context.node):
        return []
    names = [name for name in data_copy.list_entries(archive) if name.endswith("/")]
    folders = {os.path.realpath(path + name[len(source) :]) for path, source in sources.items() for name in names if name.startswith(source)}
    missing: List[str] = []
    for shard, tables in leader_of(context).tables(*shards).items():
        shard_files = ShardFiles(context.node, shard, tables)
        if folders.isdisjoint(map(os.path.realpath, shard_files.logs or shard_files.stored)):
            missing += [table.name for table in tables]
    return sorted(missing)


def adjust_replaced_disk(context: Context) -> None:
    """Bring a restored or empty disk up to date with the moves. HoraeDB must be stopped."""
    record = assignment.read(context.topology, REQUEST_TIMEOUT)
    if record is None or not record.moved or not context.may_change():
        return
    for shard, tables in leader_of(context).tables(*record.moved).items():
        shard_files = ShardFiles(context.node, shard, tables)
        if record.shards[shard] == context.node.name:
            shard_files.unblock()
            shard_files.write_note(ARRIVED)
        elif shard_files.note or any(map(os.path.isdir, (*shard_files.logs, *shard_files.stored))):
            remove_files(context, shard_files, was_here=True)
    context.changed = True
