# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The records of the backups in the cluster's own etcd, for status.yml and the keepers' metrics."""

from __future__ import annotations

import uuid
from typing import Any, Callable, Dict

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# Stands for a host in the errors of the retention and the checks.
UPKEEP = "the upkeep"


def prefix(cluster: str) -> str:
    """Return the start of the keys. Each ends with an inventory host, and its value is a time in the journal's format."""
    return "/ansible/horaedb.cluster/%s/data-backups/" % cluster


def write(topology: Topology, host: str, at: str) -> None:
    """Record a backup. Raises CallFailed."""
    through_any(topology, REQUEST_TIMEOUT, lambda etcd: etcd.put(prefix(topology.cluster) + host, at), Patience())


def schedule_prefix(cluster: str) -> str:
    """Return the start of the keys `id`, `seconds`, `errors/<host>` and `turns/<job>`."""
    return "/ansible/horaedb.cluster/%s/backup-schedule/" % cluster


def read_state(etcd: Etcd, cluster: str) -> Dict[str, Any]:
    """Return the `seconds` between two backups or 0, and by host the time of the last `saved` rows and the `errors`."""
    schedule, saved = ({key[len(start) :]: stored.value for key, stored in etcd.range(start).items()} for start in (schedule_prefix(cluster), prefix(cluster)))
    errors = {key.partition("/")[2]: text for key, text in schedule.items() if key.startswith("errors/") and text}
    return {"seconds": int(schedule.get("seconds") or 0), "saved": saved, "errors": errors}


class Schedule:
    """Every method raises CallFailed."""

    def __init__(self, topology: Topology) -> None:
        self._topology, self._prefix, self._patience = topology, schedule_prefix(topology.cluster), Patience()

    def cluster_id(self) -> str:
        """Return a random name, which a copy of the cluster doesn't have."""
        self._call(lambda etcd: etcd.create(self._prefix + "id", uuid.uuid4().hex[:12]))
        return str(self._call(lambda etcd: etcd.get(self._prefix + "id")).value)

    def state(self) -> Dict[str, Any]:
        return dict(self._call(lambda etcd: read_state(etcd, self._topology.cluster)))

    def put(self, key: str, value: str) -> None:
        self._call(lambda etcd: etcd.put(self._prefix + key, value))

    def take_turn(self, job: str, seconds: float) -> bool:
        """Return True for one caller within this time, so that any running data node does the cluster's jobs."""
        return bool(self._call(lambda etcd: etcd.create(self._prefix + "turns/" + job, "", etcd.grant(int(seconds)))))

    def _call(self, action: Callable[[Etcd], Any]) -> Any:
        return through_any(self._topology, REQUEST_TIMEOUT, action, self._patience)
