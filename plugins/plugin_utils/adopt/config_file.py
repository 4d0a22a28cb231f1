# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a TOML file that wasn't written by this collection. Findings contain no secrets."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import settings_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import check, rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import Schema, Table

try:
    import tomllib
except ImportError:
    try:
        import tomli as tomllib  # type: ignore[import-not-found,no-redef]
    except ImportError:
        tomllib = None  # type: ignore[assignment]

_TABLE = re.compile(r"^\s*\[(\[?)\s*([^\[\]]+?)\s*\]\]?\s*(?:#.*)?$")
_KEY = re.compile(r"""^\s*([\w."' -]+?)\s*=""")
_BYTE_ORDER_MARK = "\ufeff"


class Unreadable(Failure):
    """The text can't be checked. The message is for operators."""

    kind = "adopt.unreadable"


def parsed(schema: Schema, text: str) -> dict[str, Any]:
    """Parse a TOML text like the daemon. Raises Unreadable."""
    if tomllib is None:
        raise Unreadable("Python before 3.11 can't read TOML. Run on the controller: pip install tomli")
    if text.startswith(_BYTE_ORDER_MARK) and not schema.byte_order_mark:
        raise Unreadable("It begins with a byte order mark, at which %s panics. Save it as UTF-8 without BOM." % schema.name)
    try:
        tree: dict[str, Any] = tomllib.loads(text.lstrip(_BYTE_ORDER_MARK))
    except tomllib.TOMLDecodeError as error:
        raise Unreadable("It isn't valid TOML: %s." % str(error).rstrip(".")) from None
    return _in_schema_case(schema.root, tree) if schema.keys_any_case else tree


def _in_schema_case(table: Table, tree: Mapping[str, Any]) -> dict[str, Any]:
    """Return the tree in the schema's spelling. If a key exists in two spellings, the daemon uses the last one."""
    nodes = {name.lower(): node for name, node in table.keys.items()}
    renamed = {}
    for key, value in tree.items():
        node = nodes.get(key.lower())
        is_table = isinstance(node, Table) and isinstance(value, Mapping)
        renamed[node.name if node else key] = _in_schema_case(node, value) if is_table else value
    return renamed


def findings(
    daemon: str, text: str, version: str | None, environment: Mapping[str, Any] | None = None, features: Collection[str] = ()
) -> list[dict[str, Any]]:
    """Check a file and the environment that overrides it. Raises Unreadable, and ValueError for an invalid version."""
    schema = check.pick(daemon, version or check.newest(daemon))
    tree = parsed(schema, text)
    problems = [
        (settings_rules.RULES[problem.kind], problem, line_of(text, problem.path, schema.keys_any_case))
        for problem in rules.problems(schema, tree, version, environment, features)
    ]
    problems += [
        (settings_rules.ENVIRONMENT_RULES[problem.kind], problem, 0) for problem in check.environment_problems(schema, environment or {})
    ]
    return [
        {
            "rule": rule.id,
            "path": check.dotted(problem.path),
            "line": line,
            "what": problem.what,
            "change": problem.remedy,
            "severity": rule.severity,
        }
        for rule, problem, line in problems
    ]


def sentence(finding: Mapping[str, Any], name: str) -> str:
    location = "%s:%d" % (name, finding["line"]) if finding["line"] else name
    return ("[%s] %s: %s %s" % (finding["rule"], location, finding["what"], finding["change"])).rstrip()


def line_of(text: str, path: Sequence[Any], any_case: bool = False) -> int:
    """Return the line of a key, or of the nearest enclosing table in the text; 0 if there is none."""
    if any_case:
        text, path = text.lower(), [step.lower() if isinstance(step, str) else step for step in path]
    lines: dict[tuple[Any, ...], int] = {}
    table: tuple[Any, ...] = ()
    count: dict[tuple[Any, ...], int] = {}
    for number, line in enumerate(text.splitlines(), 1):
        header, key = _TABLE.match(line), _KEY.match(line)
        if header:
            table = _steps(header.group(2))
            if header.group(1):
                count[table] = count.get(table, -1) + 1
                table = (*table, count[table])
            lines.setdefault(table, number)
        elif key:
            key_path = (*table, *_steps(key.group(1)))
            for length in range(len(table) + 1, len(key_path) + 1):
                lines.setdefault(key_path[:length], number)
    return next((lines[tuple(path[:length])] for length in range(len(path), 0, -1) if tuple(path[:length]) in lines), 0)


def _steps(dotted_key: str) -> tuple[str, ...]:
    return tuple(step.strip().strip("\"'") for step in dotted_key.split("."))
