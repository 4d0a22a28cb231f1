# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Advance HoraeMeta's table ids after a restore.

From older metadata, HoraeMeta would assign ids again that later tables already had. Data nodes still have the files of those tables and find rows by the
table id alone, so a new table would contain the rows of a lost one after its node's next restart. (Measured on 2.1.0.)
"""

from __future__ import annotations

import os
from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.member_data import UNFINISHED

# More tables than are created between two snapshots.
SKIPPED = 1_000_000


def skip(topology: Topology, data_dir: str, timeout: float) -> bool:
    """Advance the table ids if this member's metadata was restored and that hasn't happened yet. Return True if they were advanced.

    Call this before clients can create tables, because the leader reads the first free id with its first new table. Raises CallFailed.
    """
    marker = os.path.join(data_dir, UNFINISHED)
    if not unfinished(data_dir) or os.path.getsize(marker) > 0:
        return False
    key = "%s/%s/TableID" % (topology.members[0].root_path, topology.cluster)

    def advance(value: Optional[str]) -> Optional[str]:
        # The key is missing if there was never a table.
        return str(int(value) + SKIPPED) if value else None

    through_any(topology, timeout, lambda etcd: etcd.change(key, advance), Patience())
    with open(marker, "w", encoding="utf-8") as stream:
        stream.write("new tables get other numbers; data nodes may not know the same tables yet\n")
    return True


def unfinished(data_dir: str) -> bool:
    """Return True if the metadata comes from a restore that isn't complete, so data nodes may have other tables."""
    return os.path.exists(os.path.join(data_dir, UNFINISHED))


def end(data_dir: str) -> bool:
    """Mark the restore as complete: HoraeMeta and all data nodes have the same tables. Return False if it already was."""
    try:
        os.unlink(os.path.join(data_dir, UNFINISHED))
    except FileNotFoundError:
        return False
    return True
