# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Extend a wait while a data node opens its shards. A rollback or another restart would only begin the replay again."""

from __future__ import annotations

from typing import Dict, Iterable, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import LONGEST_WORK, REPLAYS, HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node

OPENING = "Opening"
# Seconds for one batch of records.
STEP = 20.0


def is_advancing(nodes: Iterable[Node], elapsed: float) -> bool:
    """Return True as soon as one of the nodes completes a step of a replay. elapsed: the seconds of the wait so far."""
    return elapsed < LONGEST_WORK and any(map(_completes_step, nodes))


def _completes_step(node: Node) -> bool:
    def read() -> Tuple[Dict[int, str], int]:
        api = HoraeDB(node.http, Client())
        return api.shards(), api.count(REPLAYS)

    try:
        before = shards, steps = read()
        return OPENING in shards.values() and steps > 0 and wait(lambda _elapsed: OPENING if read() == before else None, STEP, 0.5).missing is None
    except CallFailed:
        return False
