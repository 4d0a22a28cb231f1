# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The node count in HoraeMeta's record of a cluster. Neither its API nor its configuration can change it, but a new leader loads it from etcd."""

from __future__ import annotations

from typing import Dict, Mapping, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import MapRefused

# Fields of the message Cluster.
NAME, NODE_COUNT, SHARD_TOTAL = 2, 3, 5


def write(etcd: Etcd, root_path: str, entry: ClusterEntry, count: int) -> None:
    """Write the count. Raises CallFailed and MapRefused."""
    key = metadata.cluster_key(root_path, entry.id)
    stored = etcd.get(key)
    value = with_count(stored.raw if stored else b"", entry, count)
    if stored and value != stored.raw and not etcd.replace_many(key, stored.revision, {key: value}):
        raise MapRefused("the record %s in etcd has changed in the meantime. Run the same command again" % key)


def with_count(value: bytes, entry: ClusterEntry, count: int) -> bytes:
    """Return the record with another count. Raises MapRefused unless it describes `entry` and can be written back unchanged."""
    message: Dict[int, Union[int, bytes]]
    try:
        message = dict(metadata.fields(value))
    except ValueError:
        message = {}
    if _encode(message) != value or NODE_COUNT not in message or (message.get(NAME), message.get(SHARD_TOTAL)) != (entry.name.encode(), entry.shard_total):
        raise MapRefused("the cluster's record in etcd has another format than in HoraeMeta 2.1.0, so this release of horaedb.cluster can't change it")
    return _encode({**message, NODE_COUNT: count})


def _encode(message: Mapping[int, Union[int, bytes]]) -> bytes:
    return b"".join(metadata.encode_field(number, content) for number, content in message.items())
