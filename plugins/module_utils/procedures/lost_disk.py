# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Checks before the data of a data node is replaced by a copy, or given up. They change nothing."""

from __future__ import annotations

import os
import re
from itertools import takewhile
from typing import Any, Dict, List, Mapping, NoReturn

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import archives
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.recovery_plan import Request
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import NOTHING, is_local
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restore_moves import tables_missing_in_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.lost_tables import NodeTables
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards

# Seconds to wait for a leader.
SETTLE = 12


def check_restore(context: Context, archive: str, confirmation: str = "") -> Dict[str, bool]:
    """Refuse to restore `archive` unless the node needs it and it is a complete copy of this node."""
    host, name = context.host, os.path.basename(archive)
    if _is_resumed(context, archive):
        return {"is_resumed": True}
    if _is_done(context, "restore %s from %s" % (host, archive)):
        return {"is_done": True}
    if not archive.startswith("/"):
        _refuse("no_copy", "Set the path of the copy on %s: -e horaedb_data_restore_from=/mnt/backups/NAME.tar.zst" % host)
    # No match if the file was renamed.
    origin = re.match(r"%s-(.+)-\d{8}T\d+Z" % re.escape(context.topology.cluster), name)
    if origin and origin[1] != host:
        _refuse("other_node", "%s is a copy of %s, not of %s. Choose a copy of %s" % (name, origin[1], host, host))
    with work_lock.locked(create=False):
        data_copy.refuse_mounts(context.data_dirs)
        missing = tables_missing_in_copy(context, archive, data_copy.verify(archive, context.data_dirs))
    if not origin and is_local(context.node) and context.topology.static and confirmation != host:
        shards = NodeTables(context.topology, host, REQUEST_TIMEOUT).shards
        if shards and archives.find(archive, context.topology.cluster, shards, Request().before).keys().isdisjoint(shards):
            _refuse("other_node", "%s has no shard of %s. Choose a copy of %s" % (name, host, host))
    if missing and confirmation != host:
        _refuse(
            "before_move",
            "%s was saved before these tables were moved to %s: %s. Give horaedb.cluster.recover the archives of all nodes. "
            "To delete them, add -e horaedb_lost_disk=%s -e horaedb_forget_tables=%s" % (name, host, ", ".join(missing), host, host),
        )
    return {}


def check_loss(context: Context, host_state: Mapping[str, Any], confirmation: str) -> Dict[str, bool]:
    """Refuse to delete the node's tables unless its disk is empty and the operator has confirmed the loss. host_state: the result of host_check."""
    host = context.host
    if confirmation == host and _is_resumed(context, NOTHING):
        return {"is_resumed": True}
    if _is_done(context, "delete the lost tables of %s" % host if confirmation == host else ""):
        return {"is_done": True}
    if not context.node.store_dir and not context.node.wal_dir:
        _refuse("remote", "The data of %s is in remote storage, so its disk had no tables. Run horaedb.cluster.site" % host)
    if _has_data(context, host_state):
        _refuse("has_data", "The disk of %s has data of its shards, so its tables aren't lost. Start HoraeDB there and run horaedb.cluster.site" % host)
    tables = NodeTables(context.topology, host, REQUEST_TIMEOUT).names()
    if confirmation != host:
        _refuse(
            "unconfirmed",
            "%d tables existed only on %s and would be deleted: %s. If you have a copy, run horaedb.cluster.restore_data instead. To delete them, add "
            "-e horaedb_lost_disk=%s" % (len(tables), host, ", ".join(tables) or "none", host),
        )
    return {}


def _is_resumed(context: Context, source: str) -> bool:
    """Return True if an interrupted run has begun the same recovery of this data node."""
    record = settled(context.topology, REQUEST_TIMEOUT, SETTLE).record
    if record is None or record.recovery is None or record.recovery.request != Request(source=source).key:
        return False
    return {record.shards[shard] for shard in record.recovery.shards} == {context.node.name}


def _is_done(context: Context, step: str) -> bool:
    """Return False for a stopped node, and True if a failed run has done `step` and returned the node to service. Refuse any other running node."""
    host, state = context.host, settled(context.topology, REQUEST_TIMEOUT, SETTLE)
    if not state.is_running:
        _refuse("no_cluster", "%s can't reach a quorum of members. If it has a new address, or all hosts were lost, run horaedb.cluster.recover" % host)
    if state.cluster and host in state.cluster.downtimes and any(node.reachable for node in state.nodes if node.host == host):
        _refuse(
            "in_downtime",
            "HoraeDB is running on %s, but its downtime hasn't ended, because an earlier run was interrupted. The current data is newer than any copy, so run "
            "horaedb.cluster.downtime -e horaedb_downtime=end --limit %s. But if its disk was empty when HoraeDB started, for example after a reboot, stop "
            "HoraeDB and run the same command again: systemctl stop horaedb" % (host, host),
        )
    if checks.node_problem(context.topology, state, host) is not None:
        return False
    remedy = "If the node has lost its disk, run `systemctl stop horaedb` there and repeat this command"
    # With the lock, the playbook has already decided to replace the data.
    if context.operation or step not in _steps_of_failed_runs(context):
        _refuse("serves", "%s serves its shards, so there is nothing to restore. %s" % (host, remedy))
    context.messages.append("%s serves its shards again since an earlier run, so this run keeps its data and only tests the cluster. %s." % (host, remedy))
    return True


def _steps_of_failed_runs(context: Context) -> List[str]:
    """Return the steps in the journal since the last successful run."""
    failed = takewhile(lambda entry: entry.result != journal.OK, reversed(journal.Journal(context.topology).entries()))
    return [step.name for entry in failed for step in entry.steps]


def _has_data(context: Context, host_state: Mapping[str, Any]) -> bool:
    node = context.node
    if node.wal != "Local":  # the files of other types don't show their shard
        return bool(host_state["node_holds"])
    try:
        shards = disk_shards.on_disk(node.wal_dir)
    except disk_shards.DiskEmpty:
        return False
    # The write-ahead log can't open a table if the object store had a disk of its own and that disk is empty.
    store_is_lost = node.store_dir not in ("", node.wal_dir) and not host_state["places"].get(node.store_dir, ("", False))[1]
    return bool(shards) and not store_is_lost


def _refuse(kind: str, message: str) -> NoReturn:
    raise ProcedureFailed(message + ". No host has been touched.", "lost_disk." + kind)
