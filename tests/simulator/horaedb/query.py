"""Execute SELECT on rows in memory."""

from __future__ import annotations

from typing import Any, Dict, List, Sequence

from horaedb.sql import COMPARISONS, Select
from horaedb.table import TableError

Row = Dict[str, Any]


def select(statement: Select, columns: Sequence[str], rows: Sequence[Row]) -> List[Row]:
    """Execute a SELECT. Raises TableError if a column doesn't exist."""
    selected = [name for item in statement.items for name in (columns if item.name == "*" else [item.name])]
    for name in selected + [name for name, _, _ in statement.where]:
        if name not in columns:
            raise TableError("Schema error: No field named %s. Valid fields are %s." % (name, ", ".join(columns)))
    matching = [row for row in rows if all(_holds(row[name], sign, value) for name, sign, value in statement.where)]
    if any(item.counted for item in statement.items):
        return [{"COUNT(%s)" % item.name: _count(item.name, matching) for item in statement.items}]
    return [{name: row[name] for name in selected} for row in matching[: statement.limit]]


def _holds(left: Any, sign: str, right: Any) -> bool:
    if left is None or right is None:
        return False
    try:
        return COMPARISONS[sign](left, right)
    except TypeError:
        return False


def _count(name: str, rows: List[Row]) -> int:
    return sum(name == "*" or row[name] is not None for row in rows)
