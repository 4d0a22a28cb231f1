# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The accounts of the daemons. An account that existed before the deployment is never changed or removed."""

from __future__ import annotations

from typing import List, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import ACCOUNT_MARK

# Releases before 0.6.0 used only the daemon's name as the comment.
FORMER_COMMENTS = ("horaemeta", "horaedb", "horaedb-meta-proxy", "horaedb-shard-keeper")
# Exit code of userdel. Another daemon may run as the same user.
IN_USE = 8


def create_account(context: Context, user: str, home: str) -> None:
    """Create the owner of data that arrives before the daemon is installed."""
    if not _passwd_entry(context, user):
        _change(context, ["systemd-sysusers", "--inline", 'u %s - "%s %s" %s' % (user, user, ACCOUNT_MARK, home)])


def remove_account(context: Context, user: str, paths: Sequence[str]) -> bool:
    """Remove the account. Return False if it stays because the collection didn't create it. paths: the daemon's directories."""
    entry = _passwd_entry(context, user)
    if not entry:
        return True
    comment, home, shell = entry[4:7]
    is_ours = comment.endswith(ACCOUNT_MARK) or (comment in FORMER_COMMENTS and home in paths and shell.endswith("/nologin"))
    if is_ours:
        _change(context, ["userdel", user], IN_USE)
    return is_ours


def _passwd_entry(context: Context, user: str) -> List[str]:
    line = context.machine.run(["getent", "passwd", user]).out.strip()
    return line.split(":") if line else []


def _change(context: Context, command: Sequence[str], accepted_code: int = 0) -> None:
    context.changed = True
    if context.may_change():
        result = context.machine.run(command)
        if result.rc not in (0, accepted_code):
            raise ProcedureFailed("`%s` failed with exit status %d: %s" % (" ".join(command), result.rc, result.output))
