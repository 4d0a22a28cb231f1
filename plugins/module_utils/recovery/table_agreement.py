# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Tables that HoraeMeta lists but their data node doesn't have, because one of the two was restored from older data.

Each of them keeps its whole shard in Opening after the node's next start. HoraeMeta tries to open the shard every 5 s, and the node logs the missing table
each time. Only this log entry is proof, because the node's other lists change while shards move, nodes start and clients create tables. After the table's
metadata is deleted, the shard opens at the node's next start. (Measured on 2.1.0 with a table that was dropped after the restored snapshot.)
"""

from __future__ import annotations

import re
import time
from collections import Counter
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Dict, List, Match, Optional, Sequence, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta, TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import BadAnswer, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock, wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import READY
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.lost_tables import SETTLE, TablesUnknown

START = "HoraeDB server tries starting"
REFUSED = re.compile(r"failed to open a missing table, table_id:(\d+), .*?shard_id:(\d+)")
TIME = re.compile(r"^(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)\.\d+ ", re.MULTILINE)
OPENED = re.compile(TIME.pattern + ".*Open shard finish", re.MULTILINE)
# Bytes to read from the end of the log.
TAIL = 8 << 20
# A single failure may come from a disk or store that was briefly unavailable.
TRIES = 2
# Seconds. A data node that had to wait for HoraeMeta has its shards within a minute.
PATIENCE = 90.0
INTERVAL = 1.0


@dataclass(frozen=True)
class UnopenedTables:
    """The tables that keep a data node's shards from opening.

    missing: tables that HoraeMeta lists and the node doesn't have. mapped: the node's shards. listed: number of tables in these shards.
    stuck: a shard stays closed until the node's next start. has_old_tables: the node has opened a table that proves that its disk is the right one.
    """

    missing: Tuple[TableEntry, ...]
    mapped: Tuple[int, ...]
    listed: int
    stuck: bool
    has_old_tables: bool


class TableAgreement:
    """Compares HoraeMeta's tables with those of the data node on this host. log: path of the node's log. Raises ValueError, TablesUnknown or CallFailed."""

    def __init__(self, topology: Topology, host: str, log: str, timeout: float) -> None:
        node = topology.node(host)
        if node is None:
            raise ValueError("host %s has no data node; they are on %s" % (host, ", ".join(other.host for other in topology.nodes)))
        self._topology = topology
        self._node = node
        self._log = log
        self._timeout = timeout

    def reconcile(self, consent: bool, metadata_age: Optional[float], check_mode: bool) -> Tuple[List[str], bool]:
        """Delete the metadata of tables that the node doesn't have. Return their names, and whether the node needs a restart.

        metadata_age: seconds since the metadata was restored, if it was.
        """
        restored_at = datetime.now() - timedelta(seconds=metadata_age or 0)
        unopened, node = self.find_unopened(0 if check_mode else PATIENCE), self._node
        names = [table.name for table in unopened.missing]
        # An unmounted disk or an unavailable bucket looks the same.
        is_certain = unopened.has_old_tables and node.wal == node.store == "Local"
        if names and not is_certain and not consent:
            raise TablesUnknown(
                "%s doesn't have %d of the %d tables that HoraeMeta lists there (%s), so their shards can't be opened. Check that its disk is mounted and its "
                "storage complete, then restart HoraeDB. If these tables are lost permanently, add -e horaedb_forget_tables=%s to horaedb.cluster.repair, or "
                "in a downtime to horaedb.cluster.downtime -e horaedb_downtime=end --limit %s"
                % (node.host, len(names), unopened.listed, ", ".join(names), node.host, node.host)
            )
        if not check_mode:
            self.forget(unopened)
        return names, unopened.stuck or (metadata_age is not None and opened_before(self._log, restored_at))

    def find_unopened(self, patience: float = PATIENCE, clock: Clock = time) -> UnopenedTables:
        """Wait until each shard is open or has a missing table, then return the missing tables. The final test reports shards that are neither."""
        mapped: List[int] = []
        refused: Set[Tuple[int, int]] = set()

        def poll(_elapsed: float) -> Optional[str]:
            nonlocal mapped, refused
            try:
                view = self._leader().shard_nodes(self._topology.cluster)
                mapped = sorted(shard for shard, names in view.items() if self._node.name in names)
                # A new client for each attempt, because its time limit covers all of its requests.
                statuses = HoraeDB(self._node.http, Client(self._timeout)).shards()
                closed = [shard for shard in mapped if statuses.get(shard) != READY]
            except (CallFailed, TablesUnknown) as error:
                return str(error)
            refused = {(table, shard) for table, shard in refused_tables(self._log) if shard in closed}
            waiting = set(closed) - {shard for _table, shard in refused}
            return "shard %d isn't open" % min(waiting) if waiting else None

        wait(poll, patience, INTERVAL, clock=clock)
        tables = self._tables_by_shard(mapped)
        missing = tuple(table for shard, entries in tables.items() for table in entries if (table.id, shard) in refused)
        stuck = {shard for _table, shard in refused}
        opened = [table for shard, entries in tables.items() if shard not in stuck for table in entries]
        has_old_tables = contains_old_table(opened, missing, process_start(self._log))
        return UnopenedTables(missing, tuple(mapped), sum(map(len, tables.values())), bool(stuck), has_old_tables)

    def forget(self, unopened: UnopenedTables) -> None:
        """Delete the metadata of the missing tables. Compare their ids, because another table may have the same name now."""
        leader = self._leader()
        for table in unopened.missing:
            if any(table in entries for entries in self._tables_by_shard(unopened.mapped).values()):
                try:
                    leader.delete_table(self._topology.cluster, table.name)
                except BadAnswer as error:
                    if "not found" not in error.reason:
                        raise

    def _tables_by_shard(self, shards: Sequence[int]) -> Dict[int, Tuple[TableEntry, ...]]:
        tables = self._leader().tables(self._topology.cluster, shards) if shards else {}
        return {shard: entries for shard, entries in tables.items() if shard in shards}

    def _leader(self) -> HoraeMeta:
        leader = self._topology.member(settled(self._topology, self._timeout, SETTLE).leader or "")
        if leader is None:
            raise TablesUnknown("HoraeMeta has no leader. Run horaedb.cluster.status")
        return HoraeMeta(leader.api, Client(self._timeout))


def contains_old_table(opened: Sequence[TableEntry], missing: Sequence[TableEntry], started: Optional[datetime]) -> bool:
    """Return True if an opened table is older than the node's process, or than all missing tables.

    A node whose disk isn't mounted only has tables that were created since its start, and it lacks all older tables.
    """
    limits = [started.timestamp()] if started else []
    if missing:
        limits.append(min(table.created for table in missing))
    return any(table.created < limit for table in opened for limit in limits)


def refused_tables(log: str) -> Set[Tuple[int, int]]:
    """Return (table id, shard id) of the tables that the current process has repeatedly failed to open."""
    tries = Counter(REFUSED.findall(_current_process_log(log)))
    return {(int(table), int(shard)) for (table, shard), times in tries.items() if times >= TRIES}


def opened_before(log: str, moment: datetime) -> bool:
    """Return True if the current process opened a shard before `moment` (this host's clock). It may then know other tables than HoraeMeta."""
    if START not in _end(log):
        return True
    first = OPENED.search(_current_process_log(log))
    return first is not None and _time(first) < moment


def process_start(log: str) -> Optional[datetime]:
    """Return the time of the current process's first log line, or None if the log no longer contains it."""
    if START not in _end(log):
        return None
    first = TIME.search(_current_process_log(log))
    return _time(first) if first else None


def _time(match: Match[str]) -> datetime:
    return datetime.strptime(match.group(1), "%Y-%m-%d %H:%M:%S")


def _current_process_log(log: str) -> str:
    """Return the log of the current process, or its end if it is longer than TAIL."""
    return _end(log).rpartition(START)[2]


def _end(log: str) -> str:
    try:
        with open(log, "rb") as stream:
            stream.seek(0, 2)
            stream.seek(max(0, stream.tell() - TAIL))
            return stream.read().decode(errors="replace")
    except FileNotFoundError:
        return ""
