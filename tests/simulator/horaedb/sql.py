"""A parser for the statements that the collection and its tests use."""

from __future__ import annotations

import operator
import re
from dataclasses import dataclass
from typing import Any, Callable, Dict, List, Optional, Tuple, Union

from horaedb.table import TSID, Column, Schema

TOKEN = re.compile(
    r"\s*(?:(--[^\n]*)|('(?:[^']|'')*')|(`[^`]+`|\"[^\"]+\")|(\d+\.?\d*(?:[eE][+-]?\d+)?)|([A-Za-z_]\w*)|(<=|>=|!=|<>|[-<>=(),.*;{}:+/%]))"
)
COMPARISONS: Dict[str, Callable[[Any, Any], bool]] = {
    "=": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


class SqlError(Exception):
    """A syntax error, with the text of the real parser."""


@dataclass(frozen=True)
class Create:
    table: str
    schema: Schema
    if_not_exists: bool
    engine: str = "Analytic"
    partitions: int = 0


@dataclass(frozen=True)
class Alter:
    """ALTER TABLE with MODIFY SETTING. The settings are ignored."""

    table: str


@dataclass(frozen=True)
class Insert:
    table: str
    columns: Tuple[str, ...]
    rows: Tuple[Tuple[Any, ...], ...]


@dataclass(frozen=True)
class Item:
    """A selected column or `*`. `counted`: it is the argument of COUNT."""

    name: str
    counted: bool = False


@dataclass(frozen=True)
class Select:
    table: str
    items: Tuple[Item, ...]
    where: Tuple[Tuple[str, str, Any], ...]
    limit: Optional[int]


@dataclass(frozen=True)
class Drop:
    table: str


@dataclass(frozen=True)
class ShowTables:
    """SHOW TABLES, which lists the tables of one node."""


Statement = Union[Create, Alter, Insert, Select, Drop, ShowTables]


class _Parser:
    def __init__(self, text: str) -> None:
        self.tokens = self._split(text)
        self.at = 0

    @staticmethod
    def _split(text: str) -> List[str]:
        tokens: List[str] = []
        at = 0
        while at < len(text.rstrip()):
            match = TOKEN.match(text, at)
            if not match:
                raise SqlError("Expected an SQL statement, found: %s" % text[at:].strip()[:1])
            at = match.end()
            if not match.group(1):
                tokens.append(match.group().strip())
        return tokens

    def peek(self) -> str:
        return self.tokens[self.at] if self.at < len(self.tokens) else "EOF"

    def next(self) -> str:
        token = self.peek()
        self.at += 1
        return token

    def accept(self, *words: str) -> bool:
        upcoming = [token.upper() for token in self.tokens[self.at : self.at + len(words)]]
        if upcoming != list(words):
            return False
        self.at += len(words)
        return True

    def expect(self, *words: str) -> None:
        if not self.accept(*words):
            raise SqlError("Expected %s, found: %s" % (" ".join(words), self.peek()))

    def name(self) -> str:
        token = self.next()
        if token[0] in '`"':
            return token[1:-1]
        if not re.match(r"[A-Za-z_]", token) or token == "EOF":
            raise SqlError("Expected identifier, found: %s" % token)
        return token

    def literal(self) -> Any:
        sign = -1 if self.accept("-") else 1
        token = self.next()
        if token[0] == "'":
            return token[1:-1].replace("''", "'")
        words: Dict[str, Any] = {"TRUE": True, "FALSE": False, "NULL": None}
        if token.upper() in words:
            return words[token.upper()]
        if not token[0].isdigit():
            raise SqlError("Expected a value, found: %s" % token)
        return sign * (int(token) if token.isdigit() else float(token))

    def separated(self, element: Callable[[], Any], separator: str = ",") -> Tuple[Any, ...]:
        elements = [element()]
        while self.accept(separator):
            elements.append(element())
        return tuple(elements)

    def listed(self, element: Callable[[], Any]) -> Tuple[Any, ...]:
        """Parse a list in parentheses."""
        self.expect("(")
        elements = self.separated(element)
        self.expect(")")
        return elements

    def statement(self) -> Statement:
        starts: List[Tuple[Tuple[str, ...], Callable[[], Statement]]] = [
            (("CREATE", "TABLE"), self.create),
            (("ALTER", "TABLE"), self.alter),
            (("INSERT", "INTO"), self.insert),
            (("SELECT",), self.select),
            (("DROP", "TABLE"), self.drop),
            (("SHOW", "TABLES"), ShowTables),
        ]
        for words, parse in starts:
            if self.accept(*words):
                statement = parse()
                self.accept(";")
                if self.peek() != "EOF":
                    raise SqlError("Expected end of statement, found: %s" % self.peek())
                return statement
        raise SqlError("Expected an SQL statement, found: %s" % self.peek())

    def create(self) -> Create:
        if_not_exists = self.accept("IF", "NOT", "EXISTS")
        table = self.name()
        columns: List[Column] = []
        timestamp: List[str] = []

        def definition() -> None:
            if self.accept("TIMESTAMP", "KEY"):
                timestamp.extend(self.listed(self.name))
            else:
                columns.append(self.column())

        self.listed(definition)
        if not timestamp:
            raise SqlError("Timestamp key is required")
        engine, partitions = "Analytic", 0
        if self.accept("PARTITION", "BY", "KEY"):
            self.listed(self.name)
            self.expect("PARTITIONS")
            partitions = int(self.literal())
        if self.accept("ENGINE"):
            self.expect("=")
            engine = self.name()
        options = self.listed(self.option) if self.accept("WITH") else ()
        schema = Schema(tuple(columns), timestamp[0], (TSID, timestamp[0]), options)
        return Create(table, schema, if_not_exists, engine, partitions)

    def alter(self) -> Alter:
        table = self.name()
        self.expect("MODIFY", "SETTING")
        self.separated(self.option)
        return Alter(table)

    def option(self) -> Tuple[str, str]:
        token = self.next()
        name = token[1:-1] if token[0] in "'`\"" else token
        self.expect("=")
        value = self.literal()
        return name.lower(), value if isinstance(value, str) else str(value).lower()

    def column(self) -> Column:
        name, kind = self.name(), self.name().lower()
        tag = self.accept("TAG")
        return Column(name, kind, tag, nullable=not self.accept("NOT", "NULL"))

    def insert(self) -> Insert:
        table = self.name()
        columns = self.listed(self.name)
        self.expect("VALUES")
        rows = self.separated(lambda: self.listed(self.literal))
        if any(len(row) != len(columns) for row in rows):
            raise SqlError("Insert values not match columns")
        return Insert(table, columns, rows)

    def select(self) -> Select:
        items = self.separated(self.item)
        self.expect("FROM")
        table = self.name()
        where = self.separated(self.condition, "AND") if self.accept("WHERE") else ()
        limit = int(self.literal()) if self.accept("LIMIT") else None
        return Select(table, items, where, limit)

    def item(self) -> Item:
        counted = self.accept("COUNT", "(")
        name = "*" if self.accept("*") else self.name()
        if counted:
            self.expect(")")
        return Item(name, counted)

    def condition(self) -> Tuple[str, str, Any]:
        name, sign = self.name(), self.next()
        if sign not in COMPARISONS:
            raise SqlError("Expected an operator, found: %s" % sign)
        return name, sign, self.literal()

    def drop(self) -> Drop:
        self.accept("IF", "EXISTS")
        return Drop(self.name())


def parse(text: str) -> Statement:
    """Parse a statement. Raises SqlError."""
    return _Parser(text).statement()
