# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Decide which shards a recovery restores, on which data nodes and with which tables. Pure."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from typing import Collection, Dict, Iterable, Iterator, List, Mapping, NoReturn, Sequence, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import ARCHIVE, BACKUP, DISK, NOTHING, ShardCopy
from ansible_collections.horaedb.cluster.plugins.module_utils.health.write_read_test import TABLES as TEST_TABLES
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import parse_moves
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import Catalog, Table

# Tables in one message.
NAMED = 50


@dataclass(frozen=True)
class Request:
    """The inputs horaedb_recover_shards, _time and _from, and horaedb_shard_moves."""

    shards: str = ""
    time: str = ""
    source: str = BACKUP
    moves: str = ""

    @property
    def key(self) -> str:
        """The text by which a later run recognises the same request."""
        return "shards=%s time=%s from=%s" % (self.shards, self.time, self.source)

    @property
    def before(self) -> str:
        """The latest acceptable time of a copy, in the journal's format."""
        if self.time and self.source in (DISK, NOTHING):
            refuse("time", "horaedb_recover_time has no effect with horaedb_recover_from=%s. Remove it" % self.source)
        try:
            moment = datetime.fromisoformat((self.time or "9999-01-01T00:00Z").replace("Z", "+00:00"))
        except ValueError:
            moment = datetime.min
        if moment.tzinfo is None:
            refuse("time", "horaedb_recover_time is '%s'. Write a time with its zone, such as 2026-01-31T14:05Z or 2026-01-31T15:05+01:00" % self.time)
        return journal.text_of(moment.astimezone(timezone.utc))


def refuse(kind: str, message: str) -> NoReturn:
    raise BackupFailed(message + ". Nothing was restored.", kind)


def has_user_tables(catalog: Catalog) -> bool:
    return any(table.name not in TEST_TABLES for table in catalog.tables.values())


def lost_shards(topology: Topology, record: Assignment, empty_hosts: Collection[str]) -> Set[int]:
    """Return the shards whose data node has left the inventory or has lost its disk."""
    intact = {node.name for node in topology.nodes if node.host not in empty_hosts}
    return {shard for shard, name in record.shards.items() if name not in intact}


def named_shards(request: Request, total: int) -> Set[int]:
    words = list(map(str, range(total))) if request.shards == "all" else [word.strip() for word in request.shards.split(",") if request.shards]
    if not all(re.fullmatch("[0-9]+", word) and int(word) < total for word in words):
        refuse("shards", "horaedb_recover_shards is '%s'. Write `all`, or numbers from 0 to %d with commas" % (request.shards, total - 1))
    return set(map(int, words))


def targets(topology: Topology, owners: Mapping[int, str], shards: Collection[int], moves: str) -> Dict[int, str]:
    """A shard stays on its data node. The others go to the nodes with the fewest shards."""
    hosts = {node.name: node.host for node in topology.nodes}
    places = {shard: hosts[name] for shard, name in owners.items() if name in hosts}
    places.update(parse_moves(moves, shards, list(hosts.values())))
    for shard in sorted(set(shards) - set(places)):
        places[shard] = min(hosts.values(), key=Counter(places.values()).__getitem__)
    return places


def with_tables(copies: Sequence[ShardCopy], catalog: Catalog, rewound: Collection[int]) -> List[ShardCopy]:
    """Keep the tables that can return. Dropped tables only return in the shards `rewound`, and only if their names are free."""
    untouched = catalog.of_shards(*catalog.shards.keys() - {copy.shard for copy in copies})
    # The shards were saved at different moments, so two of them may have tables of one name. The later table has the higher id.
    candidates = [table for copy in copies for table in copy.tables if copy.shard in rewound or table == catalog.tables.get(table.id)]
    by_name = {table.name: table for table in (*sorted(candidates, key=lambda table: table.id), *untouched)}
    ids = Counter(table.id for table in by_name.values())
    has_other_schemas = untouched and any(table.schema_id not in {int(key[-20:]) for key in catalog.schemas} for table in candidates)
    if max(ids.values(), default=1) > 1 or has_other_schemas:
        refuse("foreign", "The copy comes from another cluster, so a table would get another's rows. Restore all shards: -e horaedb_recover_shards=all")
    kept = set(candidates) & set(by_name.values())
    return [replace(copy, records=[table.record for table in copy.tables if table in kept]) for copy in copies]


def deleted_tables(copies: Sequence[ShardCopy], catalog: Catalog) -> List[Table]:
    shards = {copy.shard for copy in copies}
    remaining = {*catalog.of_shards(*catalog.shards.keys() - shards), *(table for copy in copies for table in copy.tables)}
    # An interrupted CREATE leaves a table without a shard, whose id a copy of another cluster may use.
    return [table for table in (catalog.tables.values() if shards >= catalog.shards.keys() else catalog.of_shards(*shards)) if table not in remaining]


def describe(saved: Sequence[ShardCopy], copies: Sequence[ShardCopy], catalog: Catalog, now: datetime) -> Iterator[str]:
    """saved, copies: before and after with_tables()."""
    for copy in copies:
        if copy.kind == NOTHING:
            yield "Shard %d starts empty on %s." % (copy.shard, copy.target)
            continue
        source = {BACKUP: "the backup " + copy.place[:8], ARCHIVE: copy.place, DISK: "its disk"}[copy.kind]
        age = "%s (%.1f min ago)" % (copy.at, (now - journal.time_of(copy.at)).total_seconds() / 60)
        yield "Shard %d returns on %s with %d tables from %s. Rows and tables after %s are lost." % (copy.shard, copy.target, len(copy.records), source, age)
    restored = {table for copy in copies for table in copy.tables}
    yield from list_names("These tables are lost", [table.name for table in deleted_tables(copies, catalog)])
    for copy in copies if has_user_tables(catalog) else ():
        yield from list_names("Dropped tables that return in shard %d" % copy.shard, [table.name for table in copy.tables if table.id not in catalog.tables])
    yield from list_names("These tables stay dropped or replaced", [table.name for copy in saved for table in copy.tables if table not in restored])
    yield from list_names("These tables were already damaged, so choose an earlier horaedb_recover_time", [name for copy in copies for name in copy.damaged])


def list_names(heading: str, tables: Iterable[str]) -> List[str]:
    names = sorted(set(tables) - set(TEST_TABLES))
    return ["%s: %s%s." % (heading, ", ".join(names[:NAMED]), " and %d more" % (len(names) - NAMED) if len(names) > NAMED else "")] if names else []
