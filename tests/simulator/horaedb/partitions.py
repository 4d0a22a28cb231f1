"""Partitioned tables: each part is a table of its own. A node keeps the route to a part until an INSERT or ALTER through it fails."""

from __future__ import annotations

import itertools
import re
import zlib
from typing import Any, Callable, Dict, List, Optional, Union

from horaedb.sql import Alter, Insert, Select

Result = Dict[str, Any]


def part_name(table: str, number: int) -> str:
    return "__%s_%d" % (table, number)


class Partitions:
    def __init__(self, route: Callable[[str], Optional[str]], forward: Callable[[str, str], Result]) -> None:
        """route: returns the node of a table. forward: executes a statement on a node."""
        self._route, self._forward = route, forward
        self._parts: Dict[str, List[str]] = {}
        self._routes: Dict[str, str] = {}

    def parts(self, table: str) -> List[str]:
        """Return the parts, or nothing for an ordinary table. Parts without a node at the first use are found later."""
        parts = self._parts.get(table, [])
        further_names = (part_name(table, number) for number in itertools.count(len(parts)))
        self._parts[table] = [*parts, *itertools.takewhile(self._route, further_names)]
        return self._parts[table]

    def execute(self, statement: Union[Alter, Insert, Select], text: str) -> Result:
        """Execute a statement without COUNT, after parts(). All rows of an INSERT go to one part."""
        parts = self._parts[statement.table]
        if isinstance(statement, Insert):
            parts = [parts[zlib.crc32(text.encode()) % len(parts)]]
        results = []
        for part in parts:
            node = (self._routes.get if isinstance(statement, Select) else self._routes.pop)(part, "") or self._route(part)
            results.append(self._forward(node or "127.0.0.1:0", re.sub(r"\b%s\b" % re.escape(statement.table), part, text, count=1)))
            self._routes[part] = str(node)
        return {"rows": [row for result in results for row in result["rows"]][: statement.limit]} if isinstance(statement, Select) else results[0]
