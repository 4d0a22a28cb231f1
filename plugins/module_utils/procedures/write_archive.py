# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Write the backup of a running data node from the files that were kept during its downtime."""

from __future__ import annotations

import os

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.records import data_backups, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock


def write_archive(context: Context, path: str, is_written: bool, same_disk: bool, duration: int) -> None:
    """is_written: the disk had no space for the kept files, so the archive was written during the downtime."""
    context.renew_lock("write the copy of %s" % context.host, duration)
    context.changed = not is_written
    with work_lock.locked():
        if not is_written and context.may_change():
            folder, name = os.path.split(path)
            path, _size = data_copy.save(context.data_dirs, folder, name, True, same_disk)
        if context.may_change():
            data_copy.verify(path, [])
            data_backups.write(context.topology, context.host, journal.text_of(context.clock()))
            context.messages.append("Saved and verified on %s: %s" % (context.host, path))
