# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Make the tables of a moved shard reachable through every data node, and test them."""

from __future__ import annotations

from functools import partial
from typing import Iterable, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB, Login
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import TableEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client, run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import PART

# A data node keeps the route to a part until a change through it fails; a failed SELECT doesn't count. This change reaches all parts and has no
# effect, because HoraeDB ignores unknown settings. It drops an old route at once, but only answers after 25 s.
REFRESH = "ALTER TABLE `%s` MODIFY SETTING refresh_routes='true'"
# This needs the route and the open table. With LIMIT 1, HoraeDB read from every SST file, which took 18 s for 2 GB.
READ = "SELECT * FROM `%s` LIMIT 0"
READ_ROW = "SELECT * FROM `%s` LIMIT 1"
# Seconds for the first answer to REFRESH. Later attempts wait longer.
FIRST_ATTEMPT = 0.3


def refresh_routes(nodes: Iterable[Node], tables: Iterable[TableEntry], login: Optional[Login], timeout: float) -> None:
    """Wait until each node reaches all parts of the partitioned tables. Raises MoveFailed."""
    parents = _parents(tables)

    def refresh(node: Node) -> None:
        for name in parents:
            _execute(node, REFRESH, name, login, timeout, is_parent=True)

    # Each job has its own time limit.
    run_parallel({node: partial(refresh, node) for node in nodes}, 3 * timeout * len(parents))


def read_all(node: Node, tables: Iterable[TableEntry], login: Optional[Login], timeout: float, samples: Iterable[TableEntry] = ()) -> None:
    """Query each table through this node, and read from the SST files of the samples. Raises MoveFailed."""
    parents = _parents(tables)
    for name in (*parents, *(table.name for table in tables if not PART.fullmatch(table.name))):
        _execute(node, READ, name, login, timeout, is_parent=name in parents)
    for table in samples:
        if not PART.fullmatch(table.name):
            _execute(node, READ_ROW, table.name, login, timeout, is_parent=False)


def _parents(tables: Iterable[TableEntry]) -> List[str]:
    return sorted({match[1] for match in (PART.fullmatch(table.name) for table in tables) if match})


def _execute(node: Node, statement: str, name: str, login: Optional[Login], timeout: float, is_parent: bool) -> None:
    def problem(elapsed: float) -> Optional[str]:
        client = Client(FIRST_ATTEMPT + elapsed if statement == REFRESH else timeout)
        try:
            answer = HoraeDB(node.http, client).sql(statement % name.replace("`", "``"), login)
            # The operator's limiter only blocks tables that exist. An interrupted CREATE or DROP can leave parts without their table.
            if "is blocked" not in answer.text and not (is_parent and "Failed to create plan" in answer.text):
                answer.json()
        except CallFailed as error:
            return str(error)
        return None

    missing = wait(problem, timeout, 0.1).missing
    if missing is not None:
        raise MoveFailed("The moved table %s doesn't answer through %s: %s. Correct this and run the same command again." % (name, node.host, missing))
