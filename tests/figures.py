#!/usr/bin/env python3
"""Write the figures of the last test runs into a document, between its markers.

Scenarios under load write one line of JSON for each operation to build/figures (tests/support/load.py). Real daemons and simulators have separate markers.
A table without new figures stays unchanged.
"""

from __future__ import annotations

import argparse
import json
import pathlib
import sys
from collections.abc import Mapping, Sequence
from typing import Any

# Name in tests/support/load.py -> name in the document.
KINDS = {"real": "the real daemons", "simulators": "the simulators"}
BEGIN = "<!-- figures of %s: begin, written by tests/figures.py -->"
END = "<!-- figures of %s: end -->"
HEAD = ("operation", "duration", "longest outage", "rows lost")

Record = Mapping[str, Any]


class NoFigures(Exception):
    """The figures or the markers are missing. The text has the remedy."""


def load(folder: pathlib.Path) -> list[Record]:
    """Read all records. Raises NoFigures."""
    lines = [line for path in sorted(folder.glob("*/*.jsonl")) for line in path.read_text(encoding="utf-8").splitlines()]
    if not lines:
        raise NoFigures("%s has no figures; they are written by: make molecule SCENARIO=operations, and SCENARIO=chaos" % folder)
    return [json.loads(line) for line in lines]


def table(records: Sequence[Record]) -> str:
    rows = [HEAD, ("---",) * len(HEAD), *map(_row, records)]
    return "\n".join("| %s |" % " | ".join(row) for row in rows)


def _row(record: Record) -> tuple[str, ...]:
    outage = max((seconds for durations in record["outages"].values() for seconds in durations), default=0)
    # A test only records a phase after it has found every acknowledged row.
    return (record["name"], "%.0f s" % record["seconds"], "%.1f s" % outage, "0")


def put(text: str, first: str, last: str, content: str) -> str:
    """Replace the text between the markers `first` and `last`. Raises NoFigures."""
    before, begin, rest = text.partition(first)
    _old, end, after = rest.partition(last)
    if not begin or not end:
        raise NoFigures("it has no lines `%s` and `%s`, between which the table goes" % (first, last))
    return "%s%s\n%s\n%s%s" % (before, first, content, last, after)


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("folder", type=pathlib.Path, help="build/figures")
    parser.add_argument("file", type=pathlib.Path, help="docs/measurements.md")
    options = parser.parse_args(arguments)
    try:
        records = load(options.folder)
        text = options.file.read_text(encoding="utf-8")
        for kind in KINDS:
            if of_this_kind := [record for record in records if record["daemons"] == kind]:
                text = put(text, BEGIN % KINDS[kind], END % KINDS[kind], table(of_this_kind))
    except NoFigures as error:
        print("figures: %s: %s" % (options.file, error), file=sys.stderr)
        return 1
    options.file.write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
