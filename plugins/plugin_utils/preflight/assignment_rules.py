# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The operator's assignment file, which repair.yml uses to restore shards. Preflight validates it before the lock is acquired."""

from __future__ import annotations

import json
import pathlib
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology


def read_assignment(path: str) -> dict[str, Any]:
    """Read a JSON file of shard to host. Raises OSError, and ValueError for any other content.

    `~` is the operator's home directory. A relative path is relative to the working directory of ansible-playbook. A byte order mark is accepted.
    """
    content = json.loads(pathlib.Path(path).expanduser().read_bytes(), object_pairs_hook=_without_duplicates)
    if not isinstance(content, dict):
        raise ValueError('it has to be a JSON object such as {"0": "db1"}')
    return content


def _without_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    names = [name for name, _value in pairs]
    duplicates = sorted({name for name in names if names.count(name) > 1})
    if duplicates:
        raise ValueError("it has %s more than once" % ", ".join(duplicates))
    return dict(pairs)


@rule("repair.assignment")
def wrong_assignment(topology: Topology, path: str) -> Faults:
    from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import parse_assignment

    try:
        parse_assignment(topology, read_assignment(path))
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else error
        yield (), "the assignment file %s can't be used: %s." % (path, reason), "Correct the file, or the path in horaedb_assignment_file."
