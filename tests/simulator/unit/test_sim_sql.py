from __future__ import annotations

from typing import Any, Dict, List

import pytest
from horaedb import influx, query
from horaedb.sql import Create, Drop, Insert, Select, ShowTables, SqlError, parse
from horaedb.table import TableError

CREATE = (
    "CREATE TABLE IF NOT EXISTS `demo` (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t)) "
    "ENGINE=Analytic with (enable_ttl='false')"
)
COLUMNS = ["tsid", "t", "name", "value"]
ROWS: List[Dict[str, Any]] = [
    {"tsid": 1, "t": 10, "name": "a", "value": 1.0},
    {"tsid": 2, "t": 20, "name": "b", "value": 3.0},
    {"tsid": 3, "t": 30, "name": "c", "value": None},
]


def test_create_table_is_parsed_into_a_schema() -> None:
    statement = parse(CREATE)
    assert isinstance(statement, Create)
    assert (statement.table, statement.if_not_exists, statement.schema.timestamp) == ("demo", True, "t")
    assert [(c.name, c.type, c.tag, c.nullable) for c in statement.schema.columns] == [
        ("name", "string", True, True),
        ("value", "double", False, False),
        ("t", "timestamp", False, False),
    ]
    assert statement.schema.ordered() == COLUMNS


def test_insert_is_parsed_into_columns_and_rows() -> None:
    statement = parse("INSERT INTO demo(t, name, value) VALUES (1651737067000, 'it''s', -1.5), (2, 'x', 3)")
    assert statement == Insert("demo", ("t", "name", "value"), ((1651737067000, "it's", -1.5), (2, "x", 3)))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("SHOW TABLES", ShowTables()),
        ("show tables;", ShowTables()),
        ("DROP TABLE demo", Drop("demo")),
        ("DROP TABLE IF EXISTS demo", Drop("demo")),
    ],
)
def test_show_and_drop_are_parsed(text: str, expected: object) -> None:
    assert parse(text) == expected


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("", "Expected an SQL statement, found: EOF"),
        ("SELECT * FROM", "Expected identifier, found: EOF"),
        ("INSERT INTO t(a) VALUES (1, 2)", "not match"),
        ("CREATE TABLE t (a int)", "Timestamp key"),
        ("SHOW TABLES please", "Expected end of statement"),
    ],
)
def test_syntax_errors_use_the_messages_of_the_real_parser(text: str, words: str) -> None:
    with pytest.raises(SqlError) as caught:
        parse(text)
    assert words in str(caught.value)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("SELECT * FROM d WHERE name = 'a'", [{"tsid": 1, "t": 10, "name": "a", "value": 1.0}]),
        ("SELECT name FROM d WHERE t > 10 AND t <= 30", [{"name": "b"}, {"name": "c"}]),
        ("SELECT name FROM d LIMIT 1", [{"name": "a"}]),
        ("SELECT count(*) FROM d", [{"COUNT(*)": 3}]),
        ("SELECT count(value) FROM d", [{"COUNT(value)": 2}]),
        ("SELECT name FROM d WHERE value != 1", [{"name": "b"}]),
    ],
)
def test_select_filters_limits_and_counts_rows(text: str, expected: List[Dict[str, Any]]) -> None:
    statement = parse(text)
    assert isinstance(statement, Select)
    assert query.select(statement, COLUMNS, ROWS) == expected


def test_select_of_an_unknown_column_fails() -> None:
    statement = parse("SELECT nope FROM d")
    assert isinstance(statement, Select)
    with pytest.raises(TableError, match="No field named nope"):
        query.select(statement, COLUMNS, ROWS)


def test_influx_lines_become_a_table_and_a_row() -> None:
    table, create, insert = influx.statements("cap,tag=a value=1,n=2 1651737067000000000")
    assert table == "cap"
    assert isinstance(parse(create), Create)
    assert parse(insert) == Insert("cap", ("tag", "value", "n", "time"), (("a", 1.0, 2.0, 1651737067000),))


def test_an_influx_line_without_fields_is_refused() -> None:
    with pytest.raises(influx.LineError):
        influx.statements("cap")
