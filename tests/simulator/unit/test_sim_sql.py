"""The tests count and filter rows to detect lost writes, so SELECT must not return too much."""

from __future__ import annotations

import pytest
from horaedb import query
from horaedb.sql import parse

ROWS = [{"t": 10, "name": "a", "value": 1.0}, {"t": 20, "name": "b", "value": 3.0}, {"t": 30, "name": "c", "value": None}]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("SELECT * FROM d WHERE name = 'a'", ROWS[:1]),
        ("SELECT name FROM d WHERE t > 10 AND t <= 30", [{"name": "b"}, {"name": "c"}]),
        ("SELECT name FROM d WHERE value != 1", [{"name": "b"}]),
        ("SELECT count(*) FROM d", [{"COUNT(*)": 3}]),
        ("SELECT count(value) FROM d", [{"COUNT(value)": 2}]),
    ],
)
def test_select_filters_and_counts_rows(text: str, expected: list[dict[str, object]]) -> None:
    assert query.select(parse(text), ["t", "name", "value"], ROWS) == expected
