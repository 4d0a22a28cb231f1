# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The names of the variables that a host got from a playbook. A later run without them would undo them, so they are recorded on the host.

Each line has a name, a mark of the inventory's value at that time, and `late` if the playbook sets the variable after its first role.
A changed mark shows that the operator has moved the variable to the inventory. The record contains no values.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

PATH = "/etc/default/%s.playbook"
SCRIPT = "\nfor record in %s %s; do [ ! -e $record ] || cat $record; done\n" % (PATH % "horaemeta", PATH % "horaedb")
_HEADER = "# horaedb.cluster: these variables came from a playbook, not from the inventory.\n"


@dataclass(frozen=True)
class Entry:
    mark: str
    is_late: bool


def mark(name: str, inventory: Mapping[str, Any]) -> str:
    """Return 16 bits of a digest, which reveal no secret. A collision only causes a refusal."""
    return hashlib.sha256(json.dumps([name in inventory, inventory.get(name)], sort_keys=True, default=str).encode()).hexdigest()[:4]


def parse(output: str) -> dict[str, Entry]:
    return {name: Entry(digest, bool(late)) for name, digest, late in re.findall(r"^variable (\w+) (\w+)( late)?", output, re.MULTILINE)}


def lacking(entries: Mapping[str, Entry], inventory: Mapping[str, Any], set_now: Collection[str]) -> list[str]:
    """Return the recorded variables that neither this run nor a changed inventory provides."""
    return [name for name, entry in entries.items() if name not in set_now and entry.mark == mark(name, inventory)]


def files(daemon: str, entries: Mapping[str, Entry]) -> list[dict[str, str]]:
    """Return the record for the option `files` of the module `daemon`, which removes a record that is no longer listed."""
    lines = ["variable %s %s%s\n" % (name, entry.mark, " late" * entry.is_late) for name, entry in sorted(entries.items())]
    return [{"path": PATH % daemon, "content": _HEADER + "".join(lines), "mode": "0644"}] if lines else []


def updated(entries: Mapping[str, Entry], names: Collection[str], inventory: Mapping[str, Any], late: Collection[str]) -> dict[str, Entry]:
    """Return the entries of `names`, whose values in this run differ from the inventory's."""
    return {name: Entry(mark(name, inventory), name in late or (name in entries and entries[name].is_late)) for name in names}
