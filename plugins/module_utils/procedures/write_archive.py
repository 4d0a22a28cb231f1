# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Write the archive of a running data node."""

from __future__ import annotations

import os

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_shard import leader_of
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, data_backups, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock


def write_archive(context: Context, path: str, is_written: bool, same_disk: bool, duration: int, is_held: bool = True) -> None:
    """is_written: the disk had no space for the kept files, so the archive was written during a downtime. is_held: a downtime has kept the files."""
    context.renew_lock("write the copy of %s" % context.host, duration)
    context.changed = not is_written
    folder, name = os.path.split(path)
    at = journal.text_of(context.clock())
    with work_lock.locked(create=not context.check_mode):
        if not is_held:
            data_copy.refuse(context.data_dirs, folder, same_disk)
        if not is_written and context.may_change():
            try:
                if not is_held:
                    _hold(context)
                path, _size = data_copy.save(context.data_dirs, folder, name, True, same_disk)
            finally:
                data_copy.release(context.data_dirs)
        if context.may_change():
            data_copy.verify(path, [])
            data_backups.write(context.topology, context.host, at)
            context.messages.append("Saved and verified on %s: %s" % (context.host, path))


def _hold(context: Context) -> None:
    node, record = context.node, assignment.read(context.topology, REQUEST_TIMEOUT)
    leader = leader_of(context)
    shards = [shard for shard, name in record.shards.items() if name == node.name] if record else leader.mapped_shards(node)
    schemas = {shard: {table.id: table.schema_id for table in tables} for shard, tables in leader.tables(*shards).items()}
    data_copy.hold_running(context.data_dirs, Folders.below(node.wal_dir, node.store_dir), schemas)
