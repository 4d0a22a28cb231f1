# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open a static data node's shards on request, instead of waiting up to 5 s for HoraeMeta's scheduler. For the modules and the shard keeper."""

from __future__ import annotations

from typing import Dict, Iterable, List, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover, shard_locks

# Seconds until a request is repeated. HoraeMeta reports success even if the data node doesn't receive it.
RETRY = 1.0


class Opener:
    """Sends the requests, at most one for each shard within RETRY seconds."""

    def __init__(self, root_path: str, cluster: str) -> None:
        self._root_path = root_path
        self._cluster = cluster
        self._attempts: Dict[int, Tuple[float, str]] = {}

    def request(self, api: HoraeMeta, etcd: Etcd, node: str, shards: Iterable[int], now: float) -> List[str]:
        """Request shards that the data node `node` doesn't list, although it answers. Return the obstacles, one sentence each."""
        obstacles = []
        for shard in shards:
            if shard not in self._attempts or now - self._attempts[shard][0] >= RETRY:
                self._attempts[shard] = now, self._open(api, etcd, node, shard)
            obstacles.append(self._attempts[shard][1])
        return list(filter(None, obstacles))

    def _open(self, api: HoraeMeta, etcd: Etcd, node: str, shard: int) -> str:
        try:
            lock = shard_locks.read_lock(etcd, self._root_path, self._cluster, shard)
            if lock is not None and lock.holder != node:
                return "shard %d is locked by %s" % (shard, lock.holder)
            # The node would take over this lock of its former process, and panic if less than a quarter of the lease is left.
            if lock is not None and lock.left <= lock.granted / 2:
                handover.revoke_lease(etcd, lock.lease)
            api.transfer_shard(self._cluster, shard, node)
        except CallFailed as error:
            return "shard %d couldn't be requested: %s" % (shard, error)
        return ""
