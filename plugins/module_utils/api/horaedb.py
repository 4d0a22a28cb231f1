# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeDB's HTTP API. Only this file contains URL paths of data nodes."""

from __future__ import annotations

import base64
import contextlib
import queue
import threading
from typing import Dict, Optional, Tuple, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import (
    Answer,
    AnyPlace,
    CallFailed,
    Client,
    Daemon,
    Unreachable,
    parse_answer,
)

# Name and password of a user.
Login = Tuple[str, str]
# Counters of a process: the flushes of tables with new rows, the successful ones among them, and the replayed batches of the WAL.
FLUSH_ATTEMPTS, FLUSHES, REPLAYS = "table_flush_duration_count", "table_flush_sst_num_count", "wal_replay_apply_logs_duration_count"
# The attempts to read a table's manifest.
OPENINGS = "recover_table_meta_from_snapshot_duration_count"
# Seconds. A flush or a replay may take LONGEST_WORK, if it makes progress. A flush must complete a table within STALLED.
STALLED, LONGEST_WORK = 60.0, 3600.0


class HoraeDB:
    """One data node. Every method raises http.CallFailed if it gets no valid answer."""

    def __init__(self, place: AnyPlace, client: Client) -> None:
        self._daemon, self._place = Daemon(place, client), place

    @property
    def url(self) -> str:
        """The base URL of the last request."""
        return self._daemon.url

    def healthy(self) -> bool:
        """Return True if the data node reports that it is ok."""
        document = self._daemon.call("GET", "/").json()
        return isinstance(document, dict) and document.get("status") == "ok"

    def shards(self) -> Dict[int, str]:
        """Return shard -> status, as reported by the data node."""
        answer = self._daemon.call("GET", "/debug/shards")
        return parse_answer(answer.url, answer.json(), lambda entries: {int(entry["id"]): str(entry["status"]) for entry in entries})

    def sql(self, statement: str, login: Optional[Login] = None) -> Answer:
        """Execute a statement and return the answer, whatever its status. Raises only Unreachable. No other request here needs a login."""
        # Without this content type HoraeDB parses the whole JSON document as SQL.
        headers = {"Content-Type": "application/json"}
        if login:
            headers["Authorization"] = "Basic " + base64.b64encode(":".join(login).encode()).decode()
        return self._daemon.call("POST", "/sql", {"query": statement}, headers)

    def count(self, metric: str) -> int:
        """Return the value of a counter. HoraeDB only lists a metric after its first use. Like a flush, this has its own time limit."""
        lines = (line.partition(" ") for line in Daemon(self._place, Client(STALLED / 6)).call("GET", "/metrics").text.splitlines())
        return sum(int(value) for name, _space, value in lines if name == metric)

    def flush(self) -> Answer:
        """Write all tables in memory to storage. The answer's `failed` lists the tables that couldn't be written. Raises only Unreachable."""
        outcomes: queue.Queue[Union[Answer, CallFailed]] = queue.Queue()

        def request() -> None:
            try:
                outcomes.put(Daemon(self._place, Client(LONGEST_WORK)).call("POST", "/debug/flush_memtable"))
            except CallFailed as error:
                outcomes.put(error)

        threading.Thread(target=request, daemon=True).start()
        flushes = None
        while True:
            with contextlib.suppress(queue.Empty):
                outcome = outcomes.get(timeout=STALLED)
                if isinstance(outcome, CallFailed):
                    raise outcome
                return outcome
            earlier, flushes = flushes, self.count(FLUSHES)
            if flushes == earlier:
                raise Unreachable(self.url, "the flush has made no progress for %g s" % STALLED)
