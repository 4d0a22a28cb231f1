# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Move a daemon to another data directory, user or address. It stays stopped until its role has staged the new generation (downtime.py returns it).

directories: each with `source` and `target`. duration: seconds that a copy may take.
"""

from __future__ import annotations

from typing import List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.accounts import create_account
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.downtime import take_data_node_out, take_member_out
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_move, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.membership import Membership
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.rename import rename
from ansible_collections.horaedb.cluster.plugins.module_utils.service.lock import locked
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout

Directories = Sequence[Mapping[str, str]]


def move_data_node(context: Context, directories: Directories, duration: int) -> None:
    context.once(copy_while_running, directories, duration)
    take_data_node_out(context, duration, brief=True)
    copy_the_rest(context, context.horaedb.layout.root, context.horaedb.paths, directories, context.node.user)
    # In dynamic topology, the other data nodes already have its shards.
    if context.node.former_name and context.topology.static:
        rename(context.topology, context.node, REQUEST_TIMEOUT, not context.may_change())


def move_member(context: Context, directories: Directories, duration: int) -> None:
    context.once(copy_while_running, directories, duration)
    # Before the stop, because a single member has to change its own entry. An interrupted run may have stopped it after that.
    if context.had_quorum or len(context.topology.members) > 1:
        membership = Membership(context.topology, context.host, REQUEST_TIMEOUT)
        if not membership.has_current_address() and context.may_change():
            membership.update_address()
    take_member_out(context, duration)
    copy_the_rest(context, context.horaemeta.layout.root, context.horaemeta.paths, directories, context.member.user)


def copy_while_running(context: Context, directories: Directories, duration: int) -> None:
    """Check the targets, and copy the files that the daemon never changes. This shortens the downtime."""
    if directories and context.had_quorum:
        context.renew_lock("copy the data of %s ahead" % context.host, duration)
    data_move.refuse(_pairs(directories))
    if context.may_change():
        with work_lock.locked():
            context.changed |= data_move.copy_ahead(_pairs(directories))


def copy_the_rest(context: Context, root: str, paths: Sequence[str], directories: Directories, user: str) -> None:
    """Complete the copy of the stopped daemon's data, and give `paths` to `user`. root: its install directory."""
    create_account(context, user, paths[0])
    data_move.refuse(_pairs(directories))
    if not context.may_change():
        context.changed |= bool(directories)
        return
    with work_lock.locked(), locked(Layout("", root).lock, work_lock.TIMEOUT, create=False):
        context.changed |= data_move.move(_pairs(directories))
        context.changed |= data_move.change_owner(paths, user)
    unused = data_move.unused(_pairs(directories), paths)
    if unused:
        context.messages.append(
            "The former data of %s remains in %s. Delete it when the cluster works as expected, but check for other files in there first"
            % (context.host, ", ".join(unused))
        )


def _pairs(directories: Directories) -> List[Tuple[str, str]]:
    return [(directory["source"], directory["target"]) for directory in directories]
