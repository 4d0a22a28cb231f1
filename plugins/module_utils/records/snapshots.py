# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The record of the last snapshot of HoraeMeta's metadata, in the cluster's own etcd. It shows the snapshot's age."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal


@dataclass(frozen=True)
class TakenSnapshot:
    """A snapshot. at: the time in the journal's format. host: the member's inventory host. size: in bytes."""

    at: str
    host: str
    size: int

    def age(self, now: datetime) -> str:
        minutes = max(0, int((now - journal.time_of(self.at)).total_seconds() // 60))
        days, hours = minutes // 1440, minutes // 60
        return "%d days" % days if days > 1 else "%d h" % hours if hours > 1 else "%d min" % minutes


def key(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/snapshot" % cluster


def note(topology: Topology, snapshot: TakenSnapshot, timeout: float) -> None:
    """Record a snapshot. Raises CallFailed."""
    through_any(topology, timeout, lambda etcd: etcd.put(key(topology.cluster), json.dumps(asdict(snapshot))))


def last(topology: Topology, timeout: float, patience: Optional[Patience] = None) -> Optional[TakenSnapshot]:
    """Return the last snapshot, or None if there is no readable record. Raises CallFailed."""
    stored = through_any(topology, timeout, lambda etcd: etcd.get(key(topology.cluster)), patience)
    try:
        snapshot = TakenSnapshot(**json.loads(stored.value)) if stored else None
        return snapshot if snapshot and journal.time_of(snapshot.at) else None
    except (TypeError, ValueError):
        return None
