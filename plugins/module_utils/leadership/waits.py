# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Conditions for the module's options `ready` and `start_after`. restart.py has those for a cluster's daemons.

{"kind": "http", "url": "http://192.0.2.21:5440/"}
{"kind": "tcp", "host": "192.0.2.21", "port": 8831}
{"kind": "member", "topology": {...}, "host": "meta1"}
{"kind": "node", "topology": {...}, "host": "db1"}
{"kind": "node_shards", "topology": {...}, "host": "db1", "expect": [0, 3]}
{"kind": "leader", "topology": {...}}
"""

from __future__ import annotations

from typing import Any, Mapping, Optional, Protocol, runtime_checkable

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client

# restart.py is only imported if it is needed. It needs many more files, which the host has to unpack and compile, and most module executions don't wait.


class Wait(Protocol):
    def poll(self, elapsed: float, /) -> Optional[str]:
        """Check once. Return None if the wait is over, otherwise one sentence about what is missing.

        elapsed: seconds since the start of what is waited for, for example the stop of a daemon that restarts. Faults of daemons never raise an exception.
        """


@runtime_checkable
class Advancing(Protocol):
    def is_advancing(self, elapsed: float, /) -> bool:
        """Return True if the daemon works towards the condition, so that the timeout begins again."""


def until_ready(spec: Mapping[str, Any], protection: Optional[Mapping[str, Any]] = None) -> Wait:
    """Create the wait for one of the conditions above. Raises ValueError with a message for operators."""
    kind = spec.get("kind")
    fields = {name: value for name, value in spec.items() if name != "kind"}
    try:
        if kind == "http":
            return HttpWait(**fields)
        if kind == "tcp":
            return TcpWait(**fields)
        if kind in ("leader", "member", "node", "node_shards"):
            from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart

            return restart.until_ready(kind, protection, **fields)
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise ValueError("the readiness %s is wrong: %s" % (kind, error)) from None
    raise ValueError("there is no readiness of kind %s; there are http, tcp, leader, member, node and node_shards" % kind)


class HttpWait:
    """Wait until a GET request returns 200."""

    def __init__(self, url: str) -> None:
        self._url = url

    def poll(self, _elapsed: float) -> Optional[str]:
        try:
            answer = Client().get(self._url)
        except CallFailed as error:
            return str(error)
        return None if answer.status == 200 else "%s answered HTTP %d" % (self._url, answer.status)


class TcpWait:
    """Wait until a TCP connection is accepted."""

    def __init__(self, host: str, port: int) -> None:
        self._host = host
        self._port = int(port)

    def poll(self, _elapsed: float) -> Optional[str]:
        try:
            Client().connect(self._host, self._port)
        except CallFailed as error:
            return str(error)
        return None
