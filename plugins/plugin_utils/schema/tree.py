# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Configurations as nested dictionaries, and paths in them: server.http_port."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Optional

Tree = dict[str, Any]


def merge(base: Mapping[str, Any], over: Optional[Mapping[str, Any]]) -> Tree:
    """Merge two trees deeply. Values in `over` win, and None removes the key."""
    merged: Tree = dict(base)
    for key, value in (over or {}).items():
        if value is None:
            merged.pop(key, None)
        elif isinstance(value, Mapping):
            below = merged.get(key)
            merged[key] = merge(below if isinstance(below, Mapping) else {}, value)
        else:
            merged[key] = value
    return merged


def from_paths(values: Mapping[str, Any]) -> Tree:
    """Return the tree that has these values at these paths, in this order. None values are omitted."""
    tree: Tree = {}
    for path, value in values.items():
        if value is None:
            continue
        for step in reversed(path.split(".")):
            value = {step: value}
        tree = merge(tree, value)
    return tree


def with_sorted_keys(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: with_sorted_keys(value[key]) for key in sorted(value, key=str)}
    return value
