# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Add a new member, or a member that has lost its data, to a running cluster."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import member_data
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.membership import Joined, Membership


def join_member(context: Context) -> None:
    """Join as a learner, which doesn't count for the quorum until it is in sync. The staged generation has the current member list."""
    membership = Membership(context.topology, context.host, REQUEST_TIMEOUT)
    context.renew_lock("add the member on %s" % context.host)
    context.horaemeta.check_start()
    context.changed = True
    context.horaemeta.create_directories()
    if membership.joined() is Joined.NOT_YET:
        empty_data_directory(context)  # first, because later the directory has the learner's data
        if context.may_change():
            membership.join()
    context.horaemeta.allow_empty_start(context.member)
    context.horaemeta.start(ready=None)
    if context.may_change():
        membership.promote(context.horaemeta.limits["ready_timeout"])


def empty_data_directory(context: Context) -> None:
    """Stop HoraeMeta and move its data into a subdirectory. Nothing is deleted."""
    member_data.refuse_mounts(context.member.data_dir)
    context.horaemeta.stop()
    if context.may_change():
        member_data.move_old_data(context.member.data_dir, context.operation.since if context.operation else journal.text_of(context.clock()))
