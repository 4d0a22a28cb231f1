"""Convert a scenario's results to a form that can be saved and compared with those of another run.
Words, structure, counts and booleans must match exactly. Addresses, IDs and the order of lists are ignored. Times only need the same order of magnitude,
and logs only need the same significant messages.
"""

from __future__ import annotations

import dataclasses
import json
import re
from typing import Any, List

from harness.likeness import ADDRESS, differences
from harness.web import Reply

# The real daemons' messages about the cause of an exit or an error. Two logs match if they contain the same ones.
SIGNIFICANT_MESSAGES = (
    "Close shard failed, and we have to panic to ensure the data integrity",
    "Fail to create default schema",
    "Failed to parse config.",
    "OpenKafka",
    "RetryFailed",
    "RocksDB WAL not bundled!",
    "address already in use",
    "could not be parsed to topologyType",
    "etcd start timeout",
    "fail to acquire shard lock",
    "has already been bootstrapped",
    "unexpected case",
)
# Results that depend on timing, or on which daemon was affected.
NONDETERMINISTIC_KEYS = {
    *("failed while the leader moved", "asked without a follower", "restarts", "first answers with an empty list", "logs"),
    # A data node exits with 1 in a few percent of stops.
    *("exit code of SIGTERM", "SIGTERM"),
    "without a broker for",
}
# One or two lines are a message and are kept. Longer texts are logs.
MESSAGE_LINES = 2
_IDS = re.compile(r"\d{5,}|\b[0-9a-f]{12,}\b")
# The names of the scenarios' tables.
_TABLES = re.compile(r"\bt\d\b")
_DURATIONS = re.compile(r"\b\d+(\.\d+)?(ns|µs|ms|s)\b")
SECONDS, LOG, CHANCE = "seconds", "log", "chance"


def normalize(value: Any, key: str = "") -> Any:
    """Convert a value to JSON types. Every float in the results is a time in seconds."""
    if key in NONDETERMINISTIC_KEYS:
        return {CHANCE: value if isinstance(value, int) else type(value).__name__}
    if isinstance(value, float):
        return {SECONDS: round(value, 1)}
    if isinstance(value, (bool, int)) or value is None:
        return value
    if isinstance(value, str):
        return _normalize_text(value)
    if isinstance(value, Reply):
        return {"status": value.status, "content type": value.content_type, "body": _normalize_body(value.body)}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return normalize({field.name: getattr(value, field.name) for field in dataclasses.fields(value)})
    if isinstance(value, dict):
        return {_normalize_message(str(name)): normalize(item, str(name)) for name, item in value.items()}
    if isinstance(value, tuple):
        return [normalize(item) for item in value]
    return _sort_items([normalize(item) for item in value])


def _normalize_body(body: Any) -> Any:
    """Convert an answer of a daemon: texts in JSON are messages, and a text page is treated like a log."""
    if isinstance(body, str):
        return _normalize_text(body)
    if isinstance(body, dict):
        return {_normalize_message(name): _normalize_message(item) if isinstance(item, str) else _normalize_body(item) for name, item in body.items()}
    if isinstance(body, list):
        return [_normalize_message(item) if isinstance(item, str) else _normalize_body(item) for item in body]
    return body


def _normalize_text(text: str) -> Any:
    is_log = len(text.strip().splitlines()) > MESSAGE_LINES
    return {LOG: [message for message in SIGNIFICANT_MESSAGES if message in text]} if is_log else _normalize_message(text)


def _normalize_message(text: str) -> str:
    """Return the first line without variable parts. In HoraeMeta's errors, a stack trace follows it."""
    text = text.strip().split("\n")[0]
    for pattern, name in ((ADDRESS, "ADDRESS"), (_DURATIONS, "SPAN"), (_IDS, "ID"), (_TABLES, "TABLE")):
        text = pattern.sub(name, text)
    return text


def _sort_items(items: List[Any]) -> List[Any]:
    """Sort a list. Texts are kept once, because the number of shards or tables of a node is random."""
    if items and all(isinstance(item, str) for item in items):
        return sorted(set(items))
    return sorted(items, key=json.dumps)


def record_differences(recorded: Any, actual: Any, path: str) -> List[str]:
    """Return the differences between two values in the normal form."""
    kinds = [_kind(value) for value in (recorded, actual)]
    if kinds[0] != kinds[1]:
        return ["%s: recorded %s, got %s" % (path, _abbreviate(recorded), _abbreviate(actual))]
    if kinds[0] == SECONDS:
        return (
            []
            if _is_similar_duration(recorded[SECONDS], actual[SECONDS])
            else ["%s: recorded %.1f s, got %.1f s" % (path, recorded[SECONDS], actual[SECONDS])]
        )
    if kinds[0] == CHANCE:
        return []
    if kinds[0] == "dict" and _is_plain_body(recorded) and _is_plain_body(actual):
        return differences(recorded, actual, path)
    if kinds[0] == "dict" and set(recorded) == set(actual):
        return [difference for name in recorded for difference in record_differences(recorded[name], actual[name], "%s, %s" % (path, name))]
    if kinds[0] == "list" and len(recorded) == len(actual):
        return [difference for number, pair in enumerate(zip(recorded, actual)) for difference in record_differences(*pair, "%s[%d]" % (path, number))]
    return [] if recorded == actual else ["%s: recorded %s, got %s" % (path, _abbreviate(recorded), _abbreviate(actual))]


def merge_record(recorded: Any, actual: Any) -> Any:
    """Return the new record. Values that match are kept as they are, so that a record changes only if the daemons do."""
    return actual if record_differences(recorded, actual, "") else recorded


def _kind(value: Any) -> str:
    if isinstance(value, dict):
        special = [kind for kind in (SECONDS, LOG, CHANCE) if set(value) == {kind}]
        return special[0] if special else "dict"
    return type(value).__name__


def _is_plain_body(value: Any) -> bool:
    """Return True if the value is only an answer of a daemon. It is compared like the captures: for most numbers, only the type counts."""
    if isinstance(value, dict):
        return _kind(value) == "dict" and all(_is_plain_body(item) for item in value.values())
    return not isinstance(value, list) or all(_is_plain_body(item) for item in value)


def _is_similar_duration(first: float, second: float) -> bool:
    """Return True if both times could be the same event on a fast and on a busy machine."""
    return max(first, second) <= 2 * min(first, second) + 5


def _abbreviate(value: Any) -> str:
    text = json.dumps(value)
    return text if len(text) < 400 else text[:200] + " ... " + text[-200:]
