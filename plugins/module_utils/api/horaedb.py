# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeDB's HTTP API. Only this file contains URL paths of data nodes."""

from __future__ import annotations

import base64
from typing import Dict, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Answer, AnyPlace, Client, Daemon, parse_answer

# Name and password of a user.
Login = Tuple[str, str]


class HoraeDB:
    """One data node. Every method raises http.CallFailed if it gets no valid answer."""

    def __init__(self, place: AnyPlace, client: Client) -> None:
        self._daemon = Daemon(place, client)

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

    def flush(self) -> Answer:
        """Write all tables in memory to storage. The answer's `failed` lists the tables that couldn't be written. Raises only Unreachable."""
        return self._daemon.call("POST", "/debug/flush_memtable")
