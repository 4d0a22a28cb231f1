# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restart one HoraeMeta member without an unplanned election, which would interrupt all queries for 4 to 6 s."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context


def restart_member(context: Context, force: bool = False) -> None:
    """Restart the member with its staged generation. force: also if it already runs this generation."""
    context.renew_lock("restart HoraeMeta on %s" % context.host)
    move_leadership_away(context)
    context.horaemeta.restart(force=force)  # waits until it votes and is in sync


def move_leadership_away(context: Context, only_check: bool = False) -> None:
    """Move the leadership if this member has it. Fails if the other members are no quorum."""
    move = transfer.TransferRequest(context.topology, "away", context.host, REQUEST_TIMEOUT)
    result = move.execute(transfer.TIMEOUT) if context.may_change() and not only_check else move.predict()
    context.changed |= result.before != result.after
