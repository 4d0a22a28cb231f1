# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Flush a data node before a planned stop, so that its next start has little to replay."""

from __future__ import annotations

import os
from typing import Protocol, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import LONGEST_WORK, HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node

# Seconds. After a longer flush, the rows that have arrived in the meantime are flushed too.
QUICK = 5.0


class Machine(Clock, Protocol):
    def run(self, argv: Sequence[str], limit: float = ...) -> object: ...


def flush_before_stop(machine: Machine, node: Node) -> None:
    """A failure doesn't prevent the stop: the WAL keeps the rows, and a restart is the remedy for failed flushes."""
    for _round in range(2):
        api, began = HoraeDB(node.http, Client()), machine.monotonic()
        try:
            if not api.shards():
                return
            api.flush()
        except CallFailed:
            return
        if node.has_data_keeper and os.path.exists(node.keeper_hooks):
            machine.run(["/bin/sh", node.keeper_hooks, "after-flush"], LONGEST_WORK)
        if machine.monotonic() - began < QUICK:
            return
