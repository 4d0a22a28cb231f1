# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Move one shard of a static cluster to another data node.

begin_move      on the target   records the move, and removes traces of an earlier stay of the shard
offer_shard     on the source   starts the server for its files
copy_shard      on the target   copies the SST files while the shard serves
switch_shard    on the target   closes the shard, copies the rest, changes its owner in the assignment record, and opens it
end_move        on both         makes sure that the recorded owner serves the shard, and deletes the other node's files

The change of the owner is one write to etcd. So end_move undoes a move that was interrupted before it, and finishes any other.
"""

from __future__ import annotations

import contextlib
import os
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Callable, Dict, List, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import SILENT_AFTER
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import channel, tables
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.channel import Channel, TimeUp
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import (
    ARRIVED,
    INCOMING,
    LEFT,
    ShardFiles,
    roots,
    size_of,
    walk,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.leader import Leader
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MIB, MoveFailed, size_text
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment, ShardMove
from ansible_collections.horaedb.cluster.plugins.module_utils.records.operation_lock import EtcdLock
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards

# Seconds between two reports of the progress. A copy also ends this soon after the death of its controller.
SLICE = 15.0
# Bytes whose digests one call of rsync compares.
BATCH = 1024 * MIB
# The shard is closed after a copy that took less than CAUGHT_UP seconds, or after ROUNDS copies.
CAUGHT_UP, ROUNDS = 0.5, 5
# A row is read from this many tables, of at most this many bytes.
SAMPLES, SAMPLE_SIZE = 3, 512 * MIB


def begin_move(context: Context, shard: int, source: str) -> None:
    context.renew_lock("move shard %d from %s to %s" % (shard, source, context.host))
    names = {node.host: node.name for node in context.topology.nodes}
    move = ShardMove(shard, names[source], context.node.name, _operation_id(context))
    with work_lock.locked():
        files = _files(context, shard)
        refuse_foreign_files(context, files, shard)
        refuse_links(context, files)
        _change(context, lambda record: record.with_move(move))
        _own_move(context)
        remove_files(context, files)
        restart_former_owner(context, files)
        channel.close(context.machine)
        channel.install_key(context.node, context.transfer_key)


def offer_shard(context: Context, port: int) -> None:
    refuse_links(context, _files(context, _own_move(context)[0]))
    if roots(context.node) and context.may_change():
        channel.close(context.machine)
        channel.install_key(context.node, context.transfer_key)
        channel.offer(context.machine, context.node, port)
        context.changed = True


def copy_shard(context: Context, port: int, limit: int, size: int) -> Dict[str, object]:
    """Work for about SLICE seconds. The action plugin prints the progress and repeats the call while the result has `again`."""
    with work_lock.locked():
        shard, source = _own_move(context)
        files, progress, link = _files(context, shard), context.progress, Channel(source, context.node, port, limit)
        context.changed = True
        try:
            if "compared" not in progress:
                replace(link, seconds=SLICE).copy_rows(files.rows)
            remaining = compare_rows(link, files, progress)
        except TimeUp:
            context.messages.append("Shard %d: copied %s of about %s" % (shard, size_text(size_of(files.stored)), size_text(size)))
            return {"again": progress}
    if remaining:
        context.messages.append("Shard %d: comparing digests, %s left" % (shard, size_text(remaining)))
    return {"again": progress} if remaining else {}


def switch_shard(context: Context, port: int, limit: int) -> None:
    """Once the shard is closed, this continues even without a controller."""
    with work_lock.locked():
        shard, source = _own_move(context)
        leader = leader_of(context)
        synced_at = catch_up(Channel(source, context.node, port, limit), _files(context, shard), leader)
        _own_move(context)
        began = time.monotonic()
        try:
            leader.close(shard, source)
            entries = copy_the_rest(Channel(source, context.node, port, seconds=channel.SILENCE), leader, shard)
            files = ShardFiles(context.node, shard, entries)
            files.shorten_copy()
            files.sync(synced_at)
            files.install_logs()
            change_owner(context, shard)
        finally:
            owner = serve_from_owner(context, leader, shard)
    if owner != context.node:
        raise MoveFailed("Another run has undone the move of shard %d. Run the same command again." % shard)
    context.messages.append("Shard %d is on %s. Its tables were unavailable for %.1f s." % (shard, context.host, time.monotonic() - began))
    tables.refresh_routes(context.topology.nodes, entries, context.login, context.wait_timeout)


def end_move(context: Context, routes_are_new: bool = False) -> None:
    """Run this on the source and then on the target. It does nothing without a recorded move."""
    move = read_record(context).moving
    if move is None or not context.may_change():
        context.changed = move is not None
        return
    context.renew_lock("end the move of shard %d on %s" % (move.shard, context.host))
    channel.close(context.machine)
    with work_lock.locked():
        leader = leader_of(context)
        owner = serve_from_owner(context, leader, move.shard)
        entries = leader.tables(move.shard)[move.shard]
        files, is_moved = ShardFiles(context.node, move.shard, entries), owner.name == move.target
        is_first = context.node.name == move.source or context.topology.node_named(move.source) is None
        if is_moved and is_first:
            tables.refresh_routes(() if routes_are_new else context.topology.nodes, entries, context.login, context.wait_timeout)
            tables.read_all(context.node, entries, context.login, context.wait_timeout, sample_tables(context.node, move.shard, entries))
        if owner != context.node:
            refuse_open_shard(context, move.shard)
            remove_files(context, files, was_here=is_moved)
            if not files.logs:  # with a remote WAL, no file can keep the shard from returning to this process
                restart_former_owner(context, files)
        else:
            files.write_note(ARRIVED)
    if context.node.name == move.target or context.topology.node_named(move.target) is None:
        _change(context, lambda record: replace(record, moving=None) if record.moving == replace(move, operation="") else record)
        if not is_moved:
            context.messages.append("The move of shard %d was undone. %s serves it." % (move.shard, owner.host))


def refuse_foreign_files(context: Context, files: ShardFiles, shard: int) -> None:
    """Refuse to overwrite data of unknown origin. A compaction may still write a file after its shard has left."""
    logs = disk_shards.on_disk(context.node.wal_dir).get(shard, []) if files.logs else []
    path = logs[0] if logs else None if files.note.get("state") == LEFT else files.first_file()
    if path:
        raise MoveFailed(
            "%s already has files of shard %d, such as %s. Move them out of its data directory, restart it with horaedb.cluster.restart, and run the same "
            "command again." % (context.host, shard, path)
        )


def refuse_links(context: Context, files: ShardFiles) -> None:
    link = files.first_link()
    if link:
        raise MoveFailed("%s on %s is a link, which rsync may skip. Mount its target there instead (mount --bind)." % (link, context.host))


def sample_tables(node: Node, shard: int, entries: Sequence[TableEntry]) -> List[TableEntry]:
    """Return the smallest tables that have SST files."""
    sizes = {entry: size_of(path for part in ShardFiles(node, shard, [entry]).rows for path in part.paths) for entry in entries}
    return sorted((entry for entry in entries if 0 < sizes[entry] <= SAMPLE_SIZE), key=sizes.__getitem__)[:SAMPLES]


def refuse_open_shard(context: Context, shard: int) -> None:
    def problem(_elapsed: float) -> Optional[str]:
        try:
            return "it has the shard open" if shard in HoraeDB(context.node.http, Client()).shards() else None
        except CallFailed as error:
            return str(error)

    missing = wait(problem, context.wait_timeout, 0.5).missing
    if missing:
        raise MoveFailed("%s keeps its files of shard %d: %s. Restart HoraeDB there and run the same command again." % (context.host, shard, missing))


def remove_files(context: Context, files: ShardFiles, was_here: bool = False) -> None:
    """Delete the files, and note the process that may have the shard's logs open."""
    has_logs = any(map(os.path.isdir, files.logs))
    if has_logs and not was_here and files.note.get("state") != INCOMING:
        files.write_note(INCOMING)  # for the next run, if this one is killed after the deletion
    files.remove()
    if was_here or files.note.get("state") in (INCOMING, ARRIVED):
        files.write_note(LEFT, process=current_process(context))


def restart_former_owner(context: Context, files: ShardFiles) -> None:
    if files.note.get("process") == current_process(context):
        context.messages.append("%s is restarted, because its process has had this shard before." % context.host)
        ready = context.serves(leader_of(context).mapped_shards(context.node))
        context.horaedb.restart_unchanged(ready=ready, protection=context.shard_protection(silent_after=SILENT_AFTER))


def compare_rows(link: Channel, files: ShardFiles, progress: Dict[str, str]) -> int:
    """Compare the digests of the SST files after progress["compared"], for about SLICE seconds. Return the bytes that are left."""
    deadline, compared = time.monotonic() + SLICE, progress.setdefault("compared", "")
    pending = sorted(((path, stat.st_size) for part in files.rows for path, stat in walk(part.paths) if path > compared), reverse=True)
    while pending and time.monotonic() < deadline:
        names, batch_size = [], 0
        while pending and batch_size < BATCH:
            progress["compared"], size = pending.pop()
            names.append(os.path.relpath(progress["compared"], files.rows[0].destination))
            batch_size += size
        link.compare_rows(files.rows[0], names, batch_size)
    return sum(size for _path, size in pending)


def catch_up(link: Channel, files: ShardFiles, leader: Leader) -> float:
    """Do all work that would lengthen the outage. Return the Unix time until which the copy is on the disk."""
    with contextlib.suppress(CallFailed):  # closing the shard flushes it too
        HoraeDB(link.source.http, Client()).flush()
    link.copy_rows(files.rows)
    link.copy_state(files.state)
    synced_at = 0.0
    for number in range(ROUNDS + 1):
        if number == 1:
            leader.listen()
        began = time.time()
        link.copy_rows(files.rows)
        files.sync(synced_at)
        synced_at = began - 1  # file systems round their times
        if number and time.time() - began < CAUGHT_UP:
            break
    return synced_at


def copy_the_rest(link: Channel, leader: Leader, shard: int) -> Sequence[TableEntry]:
    """Copy the closed shard until the digests of its logs and manifests match and no file of the source's list is missing. Return its tables.

    A write that began before the shard was closed may still reach the log. The manifests are copied first, so all their SST files are complete.
    """
    entries = leader.tables(shard)[shard]
    with ThreadPoolExecutor() as pool:
        listing = pool.submit(link.list_source)
        link.copy_state(ShardFiles(link.target, shard, entries).state)
    source_sizes, missing = listing.result(), []
    for _round in range(ROUNDS):
        files, copied_entries = ShardFiles(link.target, shard, entries), entries
        link.copy_rows(files.rows)
        changes, entries = link.copy_state(files.state), leader.tables(shard)[shard]
        missing = files.not_copied(source_sizes)
        if not changes and not missing and set(entries) == set(copied_entries):
            if entries and files.logs and not any(walk(path for part in files.state for path in part.paths)):
                raise MoveFailed("%s has no files of shard %d. Check that its disk is mounted." % (link.source.host, shard))
            return entries
        source_sizes = link.list_source()  # a compaction may have deleted files
    if missing:
        raise MoveFailed(
            "rsync didn't copy %d files of %s, such as %s, so the shard stays there. Check that they are regular files, and run the same command again."
            % (len(missing), link.source.host, missing[0])
        )
    raise MoveFailed("The files of shard %d still change on %s after it was closed. Run the same command again." % (shard, link.source.host))


def change_owner(context: Context, shard: int) -> None:
    """Give the shard to the target, unless another run has taken the move over."""

    def transform(record: Assignment) -> Assignment:
        if record.moving is None or record.moving.operation != _operation_id(context):
            return record
        return replace(record, shards={**record.shards, shard: record.moving.target})

    _change(context, transform)


def serve_from_owner(context: Context, leader: Leader, shard: int) -> Node:
    """Prevent a later change of the owner, and open the shard there."""
    _change(context, Assignment.frozen)
    owner = _node_named(context, read_record(context).shards[shard])
    leader.serve(shard, owner)
    return owner


def leader_of(context: Context) -> Leader:
    return Leader(context.topology, context.wait_timeout, context.check_mode)


def read_record(context: Context) -> Assignment:
    record = assignment.read(context.topology, REQUEST_TIMEOUT)
    if record is None:
        raise MoveFailed("The cluster has no assignment record. Run horaedb.cluster.site first.")
    return record


def _own_move(context: Context) -> Tuple[int, Node]:
    """Renew the lock, and return the shard and its source. Raises MoveFailed unless the recorded move belongs to this run."""
    if context.may_change() and context.operation:
        EtcdLock(context.topology, REQUEST_TIMEOUT, Patience()).keep(context.operation, context.lock_ttl)
    move = read_record(context).moving
    if move is None or move.operation != _operation_id(context):
        raise MoveFailed("Another run has changed the assignment record. Run the same command again.")
    return move.shard, _node_named(context, move.source)


def _change(context: Context, transform: Callable[[Assignment], Assignment]) -> None:
    assignment.change(context.topology, transform, REQUEST_TIMEOUT, Patience())
    context.changed = True


def _files(context: Context, shard: int) -> ShardFiles:
    return ShardFiles(context.node, shard, leader_of(context).tables(shard)[shard])


def _node_named(context: Context, name: str) -> Node:
    node = context.topology.node_named(name)
    if node is None:
        raise MoveFailed("The data node %s isn't in the inventory. Add it to the group horaedb again." % name)
    return node


def _operation_id(context: Context) -> str:
    if context.operation is None:
        raise MoveFailed("Moving a shard needs the operation lock. Import horaedb.cluster.steps.preflight_and_lock first.")
    return context.operation.id


def current_process(context: Context) -> str:
    """Return systemd's ID of HoraeDB's current start."""
    result = context.machine.run(["systemctl", "show", "--property=InvocationID", "--value", "horaedb"])
    if result.rc:
        raise MoveFailed("The state of HoraeDB on %s can't be read: %s" % (context.host, result.output))
    return result.output.strip()
