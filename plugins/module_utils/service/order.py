# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Keep a generation whose files differ from the desired ones only in an order without meaning.

The collection sorts members and settings. Releases up to 0.6.0 used the order of the inventory, and their daemons need no restart for that.
"""

from __future__ import annotations

import itertools
import posixpath
import re
from dataclasses import replace
from typing import Any, List, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import HostReader
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import FURTHER, Desired

# The statements that list the members.
_MEMBER_LISTS = ("initial-cluster = ", "server_addrs = ", "    for name in ")


def with_order_in_use(host: HostReader, desired: Desired) -> Desired:
    """Return `desired` in the order of the current generation, if that is the only difference."""
    current = posixpath.basename(host.target(desired.layout.link("current")) or desired.generation)
    if current == desired.generation:
        return desired

    def read(name: str) -> str:
        return (host.read(posixpath.join(desired.layout.generation(current), name)) or b"").decode(errors="replace")

    configs = tuple((name, read(name) if _meaning(name, read(name)) == _meaning(name, text) else text) for name, text in desired.configs)
    # The operator's lines in the unit.
    block, unit = re.compile(re.escape(FURTHER) + r"\n(?:.+\n)+"), desired.unit_text
    old, new = ("".join(block.findall(text)) for text in (read(desired.layout.service), unit))
    if _by_key(old) == _by_key(new):
        unit = unit.replace(new, old)
    reordered = replace(desired, configs=configs, unit_text=unit)
    return reordered if reordered.generation == current else desired


def _meaning(name: str, text: str) -> Any:
    if name.endswith(".toml"):
        return _toml_statements(text)
    if name in ("haproxy.cfg", "follow_names.sh"):
        runs = itertools.groupby(map(_sort_members, text.splitlines()), lambda line: line.startswith("    server "))
        return [sorted(lines) if are_servers else list(lines) for are_servers, lines in runs]
    return text


def _toml_statements(text: str) -> List[Tuple[str, str]]:
    """Return the table and the text of each statement that tomli-w has written. Hosts may have no TOML parser."""
    statements, table, entries = [], "", 0
    for statement in map(str.strip, re.split(r"\n(?=[^\s\]])", text)):
        if statement.startswith("["):
            entries += statement.startswith("[[")  # the order in an array of tables matters
            table = "%s %d" % (statement, entries)
        statements.append((table, _sort_members(statement)))
    return sorted(statements)


def _sort_members(statement: str) -> str:
    return " ".join(sorted(re.split(r'[\s",;]+', statement))) if statement.startswith(_MEMBER_LISTS) else statement


def _by_key(lines: str) -> List[str]:
    return sorted(lines.splitlines(), key=lambda line: line.partition("=")[0])
