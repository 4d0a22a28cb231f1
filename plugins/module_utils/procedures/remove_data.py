# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Remove the data, the logs and the account of a removed daemon."""

from __future__ import annotations

import errno
import os
from typing import Dict, List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.kept import folders_in
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.accounts import remove_account
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context


def remove_data(
    context: Context,
    paths: Sequence[str],
    user: str,
    confirmed: bool,
    kept: Sequence[str] = (),
    daemon: str = "",
    log_dir: str = "",
    snapshot_dir: str = "",
    locks: Sequence[str] = (),
    steps: Sequence[str] = (),
) -> None:
    """Delete the daemon's own entries in its directories if `confirmed`, and list what goes and what stays.

    paths: its data directories. kept and steps: the results of its removal by the module `daemon`.
    """
    lines, remaining = [step for step in steps if step.startswith("remove ")], list(kept)
    if confirmed:
        directories: Dict[str, List[str]] = {path: list(ownership.DATA.get(daemon, ownership.ANY_DATA)) for path in paths}
        directories.setdefault(log_dir, []).append(ownership.LOG % daemon)
        directories.setdefault(snapshot_dir, []).extend(ownership.SNAPSHOTS)
        doomed, foreign = _find_own_paths({path: patterns for path, patterns in directories.items() if os.path.isdir(path)})
        for path in [*doomed, *filter(os.path.exists, locks)]:
            context.changed = True
            lines.append("delete " + path)
            if context.may_change() and os.path.lexists(path):
                _delete(path)
        remaining += foreign + ([] if remove_account(context, user, list(directories)) else ["the account " + user])
    if lines:
        context.messages.append("\n  ".join(["%s%s:" % (context.host, ", without --check" if context.check_mode else ""), *lines]))
    if remaining:
        context.messages.append("Kept on %s, because the collection didn't create it: %s." % (context.host, ", ".join(remaining)))


def _find_own_paths(directories: Mapping[str, Sequence[str]]) -> Tuple[List[str], List[str]]:
    """Return the paths to delete, in their order, and the foreign entries. A directory only goes if nothing stays in it."""
    doomed: List[str] = []
    foreign: List[str] = []
    for path in sorted(directories, reverse=True):
        own = [os.path.join(path, name) for name in ownership.own_names(path, directories[path])]
        doomed += [entry for entry in own if not any(other.startswith(entry + "/") for other in foreign)]
        others = [entry for entry in (os.path.join(path, name) for name in sorted(os.listdir(path))) if entry not in doomed]
        foreign += [entry for entry in others if not entry.endswith("/lost+found")]
        # A link to the data is removed after the data.
        doomed += [] if others else [entry for entry in (os.path.realpath(path), path) if not os.path.ismount(entry)]
    return list(dict.fromkeys(doomed)), foreign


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
