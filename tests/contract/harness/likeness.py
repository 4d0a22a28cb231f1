"""Compare a reply with a captured one: structure and meaning must match, and error texts exactly, except for addresses and IDs."""

from __future__ import annotations

import re
from typing import Any, List

ADDRESS = re.compile(r"\d+\.\d+\.\d+\.\d+(:\d+)?")

# Texts that may differ between clusters, times and versions.
VARIABLE_TEXT = {"version", "etcdserver", "etcdcluster", "key", "value", "name", "Tables", "addr"}
# The name of a shard's table.
TABLE_NAME = "Tables[0].Name"
# Numbers that must match. For all others, only the type counts.
EXACT_NUMBERS = {
    *("MinNodeCount", "ShardTotal", "ProcedureExecutingBatchSize", "Role", "ShardRole", "Status", "SchemaID", "Kind"),
    "status",
    *("code", "affected_rows", "t", "value", "Limit", "Burst", "numAllowedOtherShards", "shardID"),
}
# Objects whose keys are data.
MAPS = {"unreadyShards"}
# Lists of names, whose number and contents depend on the cluster.
FREE_TEXT_LISTS = {"success", "failed"}


def strip_variable_parts(text: str) -> str:
    """Return the first line without addresses. In HoraeMeta's errors, a stack trace follows it."""
    return ADDRESS.sub("ADDRESS", text.split("\n")[0])


def differences(expected: Any, actual: Any, path: str = "") -> List[str]:
    """Return the differences between `actual` and `expected`."""
    key = path.rsplit(".", 1)[-1].split("[")[0]
    if isinstance(expected, dict) and isinstance(actual, dict):
        return _object_differences(expected, actual, path, key)
    if isinstance(expected, list) and isinstance(actual, list):
        return _list_differences(expected, actual, path)
    if _json_type(expected) != _json_type(actual):
        return ["%s: expected %s %r, got %s %r" % (path, _json_type(expected), expected, _json_type(actual), actual)]
    if isinstance(expected, str):
        is_variable = key in VARIABLE_TEXT or path.endswith(TABLE_NAME) or (expected.isdigit() and actual.isdigit())
        matches = is_variable or strip_variable_parts(expected) == strip_variable_parts(actual)
    elif _json_type(expected) == "number":
        matches = expected == actual or key not in EXACT_NUMBERS
    else:
        matches = expected == actual
    return [] if matches else ["%s: expected %r, got %r" % (path, expected, actual)]


def _json_type(value: Any) -> str:
    if isinstance(value, bool):
        return "bool"
    return "number" if isinstance(value, (int, float)) else type(value).__name__


def _object_differences(expected: Any, actual: Any, path: str, key: str) -> List[str]:
    if key in MAPS:
        if bool(expected) != bool(actual):
            return ["%s: expected %r, got %r" % (path, expected, actual)]
        sample = next(iter(expected.values()), None)
        return [difference for name, value in actual.items() for difference in differences(sample, value, "%s.%s" % (path, name))]
    problems = ["%s: %s is missing" % (path, name) for name in expected if name not in actual]
    problems += ["%s: %s is not in the capture" % (path, name) for name in actual if name not in expected]
    for name in expected:
        if name in actual:
            problems += differences(expected[name], actual[name], "%s.%s" % (path, name))
    return problems


def _list_differences(expected: List[Any], actual: List[Any], path: str) -> List[str]:
    """Compare lists: an empty list must be empty, and in others every element must match one of the captured elements."""
    if not expected or not actual:
        return [] if not expected and not actual else ["%s: expected %d elements, got %d" % (path, len(expected), len(actual))]
    if path.rsplit(".", 1)[-1] in FREE_TEXT_LISTS:
        return [] if all(isinstance(item, str) for item in actual) else ["%s: expected names, got %r" % (path, actual)]
    problems: List[str] = []
    for index, item in enumerate(actual):
        candidates = [differences(sample, item, "%s[%d]" % (path, index)) for sample in expected]
        problems += min(candidates, key=len)
    return problems
