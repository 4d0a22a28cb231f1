# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The write-read test of a cluster: write a row, flush it to storage, and read it through every data node.

The flush is needed because HoraeDB acknowledges tables and rows even if its object store is unreachable or the bucket is missing.

The table is kept, so that later runs don't change any table definition. Each CREATE and DROP increases the version of a shard, and other clients'
statements fail in the meantime. An INSERT shows whether the table exists, because HoraeDB refuses CREATE TABLE IF NOT EXISTS for an existing table.
"""

from __future__ import annotations

import contextlib
import secrets
from functools import partial
from typing import Any, Callable, Dict, List, Optional, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import FLUSH_ATTEMPTS, FLUSHES, LONGEST_WORK, HoraeDB, Login
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Answer, CallFailed, Client, Unreachable, run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.checks import node_label
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology

# An interrupted CREATE or DROP can leave a table half created, permanently and in two ways:
# - HoraeMeta has mapped the table to a shard whose data node doesn't have it. CREATE is refused ("table already exists"),
#   and at the node's next restart the missing table keeps the whole shard from opening. Deleting the table's metadata in
#   HoraeMeta solves this and touches no data. (On the real daemons the test then passed after 15.5 s.)
# - A data node has the table, but HoraeMeta hasn't mapped it. The shard's version differs between the two, so every CREATE
#   and DROP on that shard is refused until the node is restarted. A table with another name may be on another shard.
# The names are fixed, so that repeated runs leave nothing behind.
TABLES = ("horaedb_cluster_smoke", "horaedb_cluster_smoke_2", "horaedb_cluster_smoke_3")

REMEDY = (
    "If CREATE TABLE is refused for other tables as well (Shard version mismatch), restart the data nodes one by one: "
    "ansible-playbook horaedb.cluster.restart --limit horaedb"
)

WRONG_LOGIN = "A data node has other users than the inventory: run horaedb.cluster.site without --limit to apply horaedb_users to all of them"

# Seconds. If a table in a complete cluster can't be found or created for this long, it is half created.
HALF_MADE_AFTER = 15.0

# Every test overwrites the same row, so that the table doesn't grow. HoraeDB's default TTL is 7 days, and it accepts older rows but never returns them.
CREATE = (
    "CREATE TABLE IF NOT EXISTS %s (name string TAG, nonce string NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t)) "
    "ENGINE=Analytic with (enable_ttl='false')"
)
INSERT = "INSERT INTO %s(t,name,nonce) VALUES (1651737067000,'proof','%s')"
SELECT = "SELECT nonce FROM %s WHERE name = 'proof'"

# Number of attempts, because another write-read test at the same time overwrites the row.
ROUNDS = 5

# Seconds. The data node forwards the statement to the node of the table's shard, which may send a request to HoraeMeta. By
# default, HoraeDB's own client waits as long for HoraeMeta.
SQL_TIMEOUT = 5.0

# HoraeDB returns 400 both for a missing table and for a table that it can't route to yet. 5xx and 429 can be temporary too. All other errors are permanent.
TEMPORARY_STATUSES = (400, 429, 500, 502, 503, 504)

Result = TypeVar("Result")


class WriteReadFailed(Failure):
    """The test failed, and waiting doesn't help."""

    kind = "cluster.not_proved"


class _NotYet(Exception):
    """The test hasn't passed yet, but waiting may help."""


class _Refused(_NotYet):
    """The data node returned an error that may be temporary. `answer`: the whole answer, because the cause is at its end."""

    def __init__(self, message: str, answer: str) -> None:
        super().__init__(message)
        self._answer = answer.lower()

    def no_table(self) -> bool:
        """Return True if the data node doesn't know the table. While its shard is opening, the error is `not ready` instead."""
        return "not found" in self._answer

    def exists(self) -> bool:
        return "already exists" in self._answer


class WriteReadTest:
    """A test that continues at the step that failed and doesn't repeat acknowledged steps.

    `is_complete`: returns True if the cluster's shards have no problems. Only then can a missing table be half created.
    `flush_all`: also flush data nodes that have written to their storage, without a failure, since their start. Each flush creates a file for every table.
    """

    def __init__(self, topology: Topology, is_complete: Callable[[], bool], login: Optional[Login] = None, flush_all: bool = True) -> None:
        self._login, self._flush_all = login, flush_all
        self._topology = topology
        self._nodes = topology.nodes
        self._is_complete = is_complete
        self._nonce = secrets.token_hex(8)
        self._tables = list(TABLES)
        self._deleted_table = ""
        self._rounds = 0
        self._missing_since: Optional[float] = None
        self._elapsed = 0.0
        self._steps = self._all_steps()
        self.notes: List[str] = []  # information for operators if the test passed

    def poll(self, elapsed: float) -> Optional[str]:
        """Continue the test. Return None if it has passed, otherwise what is missing. Raises WriteReadFailed if waiting doesn't help."""
        self._elapsed = elapsed
        try:
            while self._steps:
                self._steps[0]()
                del self._steps[0]
        except _NotYet as error:
            return str(error)
        return None

    def _all_steps(self) -> List[Callable[[], None]]:
        return [self._write, self._flush, self._select]

    def _write(self) -> None:
        try:
            self._insert()
        except _Refused as error:
            if not error.no_table():
                self._missing_since = None
                raise
            self._create()
            self._insert()
        self._missing_since = None

    def _insert(self) -> None:
        node = self._nodes[0]
        answer = self._sql(node, INSERT % (self._tables[0], self._nonce))
        if answer != {"affected_rows": 1}:
            raise WriteReadFailed("INSERT through data node %s should have written one row and answered %s" % (node_label(node), answer))

    def _create(self) -> None:
        if self._missing_since is None:
            self._missing_since = self._elapsed
        try:
            self._sql(self._nodes[0], CREATE % self._tables[0])
        except _Refused as refusal:
            if self._elapsed - self._missing_since >= HALF_MADE_AFTER and self._is_complete() and self._is_missing_everywhere():
                self._recover_half_made(refusal)
            raise
        except _NotYet:
            # HoraeMeta doesn't answer, so the table may exist.
            self._missing_since = None
            raise

    def _is_missing_everywhere(self) -> bool:
        """Return True if every data node reports the table as missing. Otherwise only the first node can't find it."""

        def lacks_table(node: Node) -> bool:
            try:
                self._sql(node, SELECT % self._tables[0])
            except _Refused as refusal:
                return refusal.no_table()
            except (WriteReadFailed, _NotYet):
                return False
            return False

        answers = run_parallel({node: partial(lacks_table, node) for node in self._nodes}, SQL_TIMEOUT)
        return len(answers) == len(self._nodes) and all(answers.values())

    def _recover_half_made(self, refusal: _Refused) -> None:
        table = self._tables[0]
        reason = "%s. %s" % (refusal, REMEDY)
        if refusal.exists() and self._deleted_table != table:
            try:
                self._delete_metadata(table)
            except CallFailed as error:
                reason = "its metadata couldn't be deleted in HoraeMeta: %s" % error
            else:
                self._deleted_table = table
                self._missing_since = None
                self.notes.append(
                    "table %s of the write-read test was incomplete: HoraeMeta listed it, but the data node of its shard didn't have it. "
                    "Its metadata were deleted in HoraeMeta, and it is created again. %s" % (table, REMEDY)
                )
                return
        if len(self._tables) > 1:
            del self._tables[0]
            self._missing_since = None
            self.notes.append("table %s of the write-read test is incomplete, so %s is used: %s" % (table, self._tables[0], reason))

    def _delete_metadata(self, table: str) -> None:
        """Delete a table's metadata in HoraeMeta. Raises CallFailed."""
        for member in self._topology.members[:-1]:
            try:
                HoraeMeta(member.api, Client()).delete_table(self._topology.cluster, table)
                return
            except Unreachable:
                continue
        HoraeMeta(self._topology.members[-1].api, Client()).delete_table(self._topology.cluster, table)

    def _flush(self) -> None:
        for node, failed_tables in self._on_every_node(_flush if self._flush_all else _flush_unproven, LONGEST_WORK).items():
            if failed_tables:
                raise WriteReadFailed(
                    "data node %s couldn't flush %s to its storage. Check its log for a full disk or an error of the object store. After one failure, "
                    "every flush fails until a restart, so correct the cause and run ansible-playbook horaedb.cluster.restart --limit %s"
                    % (node_label(node), ", ".join(failed_tables), node.host)
                )

    def _select(self) -> None:
        for node, answer in self._on_every_node(lambda node: self._sql(node, SELECT % self._tables[0]), SQL_TIMEOUT).items():
            if answer == {"rows": [{"nonce": self._nonce}]}:
                continue
            message = "SELECT through data node %s should have read back the row with nonce %s and answered %s" % (
                node_label(node),
                self._nonce,
                answer,
            )
            self._rounds += 1
            if not _is_other_row(answer) or self._rounds == ROUNDS:
                raise WriteReadFailed(message)
            self._steps = self._all_steps()
            raise _NotYet(message)

    def _sql(self, node: Node, statement: str) -> Any:
        return _request_json(node, statement.split()[0], lambda: HoraeDB(node.http, Client(SQL_TIMEOUT)).sql(statement, self._login))

    def _on_every_node(self, request: Callable[[Node], Result], timeout: float) -> Dict[Node, Result]:
        answers = run_parallel({node: partial(request, node) for node in self._nodes}, timeout)
        for node in self._nodes:
            if node not in answers:
                raise _NotYet("data node %s has not answered within %g s" % (node_label(node), timeout))
        return answers


def _is_other_row(answer: Any) -> bool:
    """Return True if this is the row of another write-read test."""
    rows = answer.get("rows") if isinstance(answer, dict) else None
    return isinstance(rows, list) and len(rows) == 1 and isinstance(rows[0], dict) and isinstance(rows[0].get("nonce"), str)


def _flush_unproven(node: Node) -> List[str]:
    with contextlib.suppress(CallFailed):
        api = HoraeDB(node.http, Client(SQL_TIMEOUT))
        if 0 < api.count(FLUSH_ATTEMPTS) <= api.count(FLUSHES):
            return []
    return _flush(node)


def _flush(node: Node) -> List[str]:
    answer = _request_json(node, "the flush", HoraeDB(node.http, Client(SQL_TIMEOUT)).flush)
    if not isinstance(answer, dict) or not isinstance(answer.get("failed"), list):
        raise WriteReadFailed("the flush of data node %s answered %s, without saying what failed" % (node_label(node), answer))
    return [str(table) for table in answer["failed"]]


def _request_json(node: Node, action: str, request: Callable[[], Answer]) -> Any:
    try:
        answer = request()
    except Unreachable as error:
        raise _NotYet("%s through data node %s got no answer: %s" % (action, node_label(node), error)) from error
    try:
        return answer.json()
    except CallFailed as error:
        message = "%s through data node %s failed: %s" % (action, node_label(node), error)
        # The second form comes from the data node to which the statement was forwarded.
        if answer.status == 401 or "status: Unauthenticated" in answer.text:
            raise WriteReadFailed("%s. %s" % (message.rstrip("."), WRONG_LOGIN)) from error
        if answer.status in TEMPORARY_STATUSES:
            raise _Refused(message, answer.text) from error
        raise WriteReadFailed(message) from error
