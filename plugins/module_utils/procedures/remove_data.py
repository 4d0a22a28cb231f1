# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Remove the data, the logs and the account of a removed daemon."""

from __future__ import annotations

import errno
import os
from typing import Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.kept import folders_in
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.accounts import remove_account
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context


def remove_data(context: Context, paths: Sequence[str], user: str, confirmed: bool, kept: Sequence[str] = ()) -> None:
    """Without `confirmed`, only report the directories that the removal of the daemon has `kept`."""
    if confirmed:
        for path in filter(os.path.exists, paths):
            context.changed = True
            if context.may_change():
                _delete(os.path.realpath(path))
                # A link to the data is removed after the data.
                if os.path.islink(path) and not (os.path.exists(path) and os.listdir(path)):
                    os.unlink(path)
        if not remove_account(context, user, paths):
            kept = [*kept, "the account " + user]
    if kept:
        context.messages.append("Kept on %s, because the collection didn't create it: %s." % (context.host, ", ".join(kept)))


def remove_kept_files(context: Context) -> None:
    """Delete the files of a data keeper that was disabled."""
    for folder in folders_in(context.data_dirs):
        context.changed = True
        if context.may_change():
            _delete(folder)


def _delete(path: str) -> None:
    """Delete a file or a directory tree without following links. A directory on which a disk is mounted stays, empty."""
    if os.path.islink(path) or not os.path.isdir(path):
        os.unlink(path)
        return
    for name in os.listdir(path):
        _delete(os.path.join(path, name))
    try:
        os.rmdir(path)
    except OSError as error:
        if error.errno not in (errno.EBUSY, errno.ENOTEMPTY):
            raise
