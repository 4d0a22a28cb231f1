# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Extend a wait while a data node opens its shards. A rollback or another restart would only begin the replay again."""

from __future__ import annotations

from typing import Iterable

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import LONGEST_WORK, REPLAYS, STALLED, HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node

OPENING = "Opening"


def is_advancing(nodes: Iterable[Node], elapsed: float) -> bool:
    """Return True as soon as one of the nodes completes a step of a replay. elapsed: the seconds of the wait so far."""
    return elapsed < LONGEST_WORK and any(_completes_step(HoraeDB(node.http, Client())) for node in nodes)


def _completes_step(api: HoraeDB) -> bool:
    try:
        before = shards, steps = api.shards(), api.count(REPLAYS)
        if OPENING not in shards.values() or not steps:
            return False
        return wait(lambda _elapsed: OPENING if (api.shards(), api.count(REPLAYS)) == before else None, STALLED, 0.5).missing is None
    except CallFailed:
        return False
