# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeMeta's shard map in its etcd, for the modules and the shard keeper.

HoraeMeta's API can't add a shard to the map of a static cluster. But the map is an ordinary record, which each new leader loads. HoraeMeta
never deletes a version, so the history has the last data node of a forgotten shard.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, replace
from typing import Any, Dict, Mapping, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.metadata import encode_field, fields
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

LATEST = "latest_version"
# The state of a cluster after the first assignment of its shards.
STABLE = 4


class MapRefused(Failure):
    """The shard map must not be written. The text contains the reason."""

    kind = "repair.map_refused"


@dataclass(frozen=True)
class ShardMap:
    """One version of HoraeMeta's message ClusterView. entries: shard and name of its data node. created: Unix time in milliseconds."""

    cluster_id: int
    version: int
    state: int
    entries: Tuple[Tuple[int, str], ...]
    created: int

    def encode(self) -> bytes:
        entries = [encode_field(4, encode_field(1, shard) + encode_field(3, node.encode())) for shard, node in self.entries]
        return b"".join([encode_field(1, self.cluster_id), encode_field(2, self.version), encode_field(3, self.state), *entries, encode_field(6, self.created)])

    @classmethod
    def decode(cls, value: bytes) -> ShardMap:
        """Parse a record. Raises MapRefused unless encode() returns the same bytes, because the next version would lose the unknown parts."""
        try:
            message: Dict[int, Any] = dict(fields(value))
            entries = tuple(_decode_entry(content) for number, content in fields(value) if number == 4)
            shard_map = cls(int(message.get(1, 0)), int(message.get(2, 0)), int(message.get(3, 0)), entries, int(message.get(6, 0)))
        except (AttributeError, KeyError, TypeError, ValueError):
            shard_map = None
        if shard_map is None or shard_map.encode() != value:
            raise MapRefused("the shard map in etcd has another format than in HoraeMeta 2.1.0, so this release of horaedb.cluster can't change it")
        return shard_map


class StoredMaps:
    """The versions of one cluster's shard map. Every method raises CallFailed and MapRefused."""

    def __init__(self, etcd: Etcd, root_path: str, cluster_id: int) -> None:
        self._etcd = etcd
        self._prefix = metadata.maps_prefix(root_path, cluster_id)

    def latest(self) -> Tuple[ShardMap, int]:
        """Return the latest version, and etcd's revision of the key that names it."""
        version = self._etcd.get(self._prefix + LATEST)
        stored = self._etcd.get(self._prefix + version.value) if version else None
        if version is None or stored is None:
            raise MapRefused("etcd has no shard map below %s" % self._prefix)
        return ShardMap.decode(stored.raw), version.revision

    def last_owners(self) -> Dict[int, str]:
        """Return shard -> the data node that had it last."""
        versions = [ShardMap.decode(stored.raw) for key, stored in self._etcd.range(self._prefix).items() if key != self._prefix + LATEST]
        return {shard: node for shard_map in sorted(versions, key=lambda shard_map: shard_map.version) for shard, node in shard_map.entries}

    def add(self, places: Mapping[int, str]) -> int:
        """Write a version that also has these shards, unless the latest one has them. Return the version that the leader has to load."""
        latest, revision = self.latest()
        if latest.state != STABLE:
            raise MapRefused("HoraeMeta hasn't finished the first assignment of the shards")
        for shard, node in latest.entries:
            if places.get(shard, node) != node:
                raise MapRefused("the shard map in etcd has shard %d on %s instead of %s" % (shard, node, places[shard]))
        missing = tuple(sorted(set(places.items()) - set(latest.entries)))
        if not missing:
            return latest.version
        written = replace(latest, version=latest.version + 1, entries=latest.entries + missing, created=int(time.time() * 1000))
        name = "%020d" % written.version
        if not self._etcd.replace_many(self._prefix + LATEST, revision, {self._prefix + name: written.encode(), self._prefix + LATEST: name.encode()}):
            raise MapRefused("the shard map in etcd has changed in the meantime")
        return written.version


def _decode_entry(value: Any) -> Tuple[int, str]:
    entry: Dict[int, Any] = dict(fields(value))
    return int(entry.get(1, 0)), entry[3].decode()
