"""The part of InfluxDB's line protocol that the captures use: tags, floats and a time. The first line for a table creates it."""

from __future__ import annotations

from typing import Dict, Tuple

NANOSECONDS_PER_MILLISECOND = 1_000_000


class LineError(Exception):
    """The line is invalid."""


def _pairs(text: str) -> Dict[str, str]:
    return dict(part.split("=", 1) for part in text.split(",") if part)


def statements(line: str) -> Tuple[str, str, str]:
    """Return the line's table, its CREATE statement and its INSERT statement. Raises LineError."""
    try:
        series, field_text, nanoseconds = line.split(" ")
        table, _, tag_text = series.partition(",")
        tags = _pairs(tag_text)
        fields = {name: float(text) for name, text in _pairs(field_text).items()}
        timestamp = int(nanoseconds) // NANOSECONDS_PER_MILLISECOND
    except ValueError as error:
        raise LineError("invalid line: %s" % line) from error
    columns = ", ".join(["`%s` string TAG" % name for name in tags] + ["`%s` double" % name for name in fields])
    create = "CREATE TABLE IF NOT EXISTS `%s` (%s, `time` timestamp NOT NULL, TIMESTAMP KEY(`time`)) ENGINE=Analytic" % (table, columns)
    names = ", ".join("`%s`" % name for name in [*tags, *fields, "time"])
    values = ["'%s'" % tag.replace("'", "''") for tag in tags.values()] + [str(number) for number in [*fields.values(), timestamp]]
    return table, create, "INSERT INTO `%s`(%s) VALUES (%s)" % (table, names, ", ".join(values))
