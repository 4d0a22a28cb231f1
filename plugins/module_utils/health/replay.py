# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Extend a wait while a data node opens its shards. A rollback or another restart would only begin the replay again."""

from __future__ import annotations

import time
from typing import Dict, Iterable, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import LONGEST_WORK, OPENINGS, REPLAYS, HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node

OPENING = "Opening"
# Seconds for one batch of records.
STEP = 20.0
# Seconds between two readings of the opened tables.
INTERVAL = 1.0


def is_advancing(nodes: Iterable[Node], elapsed: float) -> bool:
    """Return True as soon as one of the nodes completes a step of a replay. elapsed: the seconds of the wait so far."""
    return elapsed < LONGEST_WORK and any(map(_completes_step, nodes))


def _completes_step(node: Node) -> bool:
    def read() -> Tuple[Dict[int, str], int]:
        api = HoraeDB(node.http, Client())
        return api.shards(), api.count(REPLAYS)

    try:
        before = shards, steps = read()
        if OPENING not in shards.values():
            return False
        # The first batch follows the manifests, and takes as long as any other.
        has_begun = steps > 0 or HoraeDB(node.http, Client()).count(OPENINGS) > 0
        return _reads_manifests(node) or has_begun and wait(lambda _elapsed: OPENING if read() == before else None, STEP, 0.5).missing is None
    except CallFailed:
        return False


def _reads_manifests(node: Node) -> bool:
    """The count must grow twice in a row, because a shard with a missing table also makes an attempt every 5 s."""
    counts = [HoraeDB(node.http, Client()).count(OPENINGS)]
    while counts[0] and len(counts) < 3:
        time.sleep(INTERVAL)
        counts.append(HoraeDB(node.http, Client()).count(OPENINGS))
    return len(set(counts)) == 3
