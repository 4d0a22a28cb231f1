# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The description of a shard's copy. A snapshot in restic has it as shard.json, beside the folders wal, manifest and store."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, field
from typing import List, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import Catalog, Table

FILE = "shard.json"
FORMAT = 1
# The kinds of sources.
BACKUP, ARCHIVE, DISK, NOTHING = "backup", "archive", "disk", "nothing"


@dataclass(frozen=True)
class ShardCopy:
    """at: the copy has all rows before this time. records, schemas: of records/catalog.py. damaged: names of tables. size: in bytes.

    A restore adds `place`, which is restic's snapshot or an archive's path, and `target`, the inventory host that gets the shard.
    """

    shard: int
    shard_total: int
    kind: str = BACKUP
    at: str = ""
    records: Sequence[str] = ()
    schemas: Mapping[str, str] = field(default_factory=dict)
    damaged: Sequence[str] = ()
    size: int = 0
    place: str = ""
    target: str = ""
    format: int = FORMAT

    @property
    def tables(self) -> List[Table]:
        return list(map(Table.decode, self.records))

    def to_json(self) -> str:
        return json.dumps(asdict(self))

    @classmethod
    def from_json(cls, text: str) -> ShardCopy:
        values = json.loads(text)
        if values["format"] != FORMAT:
            raise BackupFailed("The backup has the format %s. Restore it with a newer release of horaedb.cluster." % values["format"], "format")
        return cls(**values)


def describe_shards(catalog: Catalog) -> List[ShardCopy]:
    total = len(catalog.shards)
    return [ShardCopy(shard, total, records=[table.record for table in catalog.of_shards(shard)], schemas=catalog.schemas) for shard in range(total)]


def is_local(node: Node) -> bool:
    return node.wal == node.store == "Local"


def work_folder(node: Node) -> str:
    """Return a folder on the store's mount, which hard links can't leave. Archives and moves skip it."""
    return os.path.join(node.store_dir, "store", layout.KEPT, layout.BACKUP)
