# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check single values, from the file and from the environment."""

from __future__ import annotations

import difflib
import ipaddress
import re
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import without_logins
from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds, size
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.addresses import is_malformed_ipv4
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import Key

_LONGEST = 60
# TOML integers are signed, with 64 bits.
_MAXIMUM = {"int": 2**63 - 1, "uint": 2**63 - 1, "u32": 2**32 - 1, "port": 65535}
_MINIMUM = {"int": -(2**63), "uint": 0, "u32": 0, "port": 1}
# The values that Go's strconv.ParseBool accepts.
_TRUE = ("1", "t", "T", "true", "TRUE", "True")
_FALSE = ("0", "f", "F", "false", "FALSE", "False")


def _is_int(value: Any) -> bool:
    return isinstance(value, int) and not isinstance(value, bool)


def _can_parse(parse: Callable[[Any], Any], value: Any) -> bool:
    try:
        parse(value)
    except ValueError:
        return False
    return True


def _is_url(value: str) -> bool:
    """Return whether the text is http://host:port and nothing else."""
    try:
        url = urlsplit(value)
        if not url.hostname or is_malformed_ipv4(url.hostname):
            return False
        return url.scheme == "http" and bool(url.port) and url.path in ("", "/") and not url.query + url.fragment
    except ValueError:
        return False


def _is_address(value: str) -> bool:
    """Return whether the text is a host name or an address, without port and scheme."""
    return bool(re.fullmatch(r"[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?", value)) and not is_malformed_ipv4(value)


def _is_trace_filter(value: str) -> bool:
    """Accept a level, or directives such as horaedb=debug. Any other single word would be a module name and hide the messages of all other modules."""
    return all("=" in part or re.fullmatch("(?i)off|error|warn|info|debug|trace", part.strip()) for part in value.split(","))


_TEXTS: dict[str, tuple[Callable[[str], bool], str]] = {
    "text": (bool, "a text"),
    "duration": (
        lambda value: _can_parse(seconds, value),
        "a duration such as 30s or 1h30m (units d h m s ms in this order)",
    ),
    "ipv4": (lambda value: _can_parse(ipaddress.IPv4Address, value), "an IPv4 address (HoraeDB accepts neither names nor IPv6 here)"),
    "address": (_is_address, "a name or an IPv4 address without a port"),
    "meta_url": (_is_url, "exactly one http://host:port"),
    "urls": (lambda value: all(_is_url(url.strip()) for url in value.split(",")), "URLs http://host:port with commas between them"),
    "trace_filter": (_is_trace_filter, "one of off, error, warn, info, debug, trace"),
    "root_path": (lambda value: value.startswith("/"), "a path that begins with /"),
}


def describe_type(key: Key) -> str:
    """Describe the values that the key accepts."""
    if key.type in _TEXTS:
        return "a text of one or more characters" if key.filled and key.type == "text" else _TEXTS[key.type][1]
    if key.type == "choice":
        return "one of %s%s" % (", ".join(key.choices), "" if key.any_case else " (case counts)")
    descriptions = {
        "bool": "true or false",
        "float": "a number" + _range(key),
        "size": "a size: a number of bytes, or a text such as 64MiB (case counts)",
        "texts": "a list of one or more texts" if key.filled else "a list of texts",
        "u32s": "a list of whole numbers",
    }
    return descriptions.get(key.type) or "a whole number" + _range(key)


def _bounds(key: Key) -> tuple[float, float]:
    low = _MINIMUM.get(key.type, float("-inf")) if key.min is None else key.min
    return low, _MAXIMUM.get(key.type, float("inf")) if key.max is None else key.max


def _range(key: Key) -> str:
    low, high = _bounds(key)
    if high in (_MAXIMUM["int"], float("inf")):
        return "" if low < 0 else " of %s or more" % low
    return " between %s and %s" % (low, high)


def fits(key: Key, value: Any) -> bool:
    """Return whether the daemon accepts this value in its TOML file."""
    if key.type == "text":
        return isinstance(value, str) and bool(value.strip() or not key.filled)
    if key.type in _TEXTS:
        return isinstance(value, str) and _TEXTS[key.type][0](value)
    low, high = _bounds(key)
    checks: dict[str, Callable[[Any], bool]] = {
        "bool": lambda candidate: isinstance(candidate, bool),
        "choice": lambda candidate: isinstance(candidate, str) and (candidate.lower() if key.any_case else candidate) in key.choices,
        "size": lambda candidate: _can_parse(size, candidate),
        "float": lambda candidate: (_is_int(candidate) or isinstance(candidate, float)) and low <= candidate <= high,
        "texts": lambda candidate: _is_list_of(candidate, lambda item: isinstance(item, str) and bool(item.strip())) and (bool(candidate) or not key.filled),
        "u32s": lambda candidate: _is_list_of(candidate, lambda item: _is_int(item) and 0 <= item <= _MAXIMUM["u32"]),
    }
    check = checks.get(key.type)
    return _is_int(value) and low <= value <= high if check is None else check(value)


def _is_list_of(value: Any, is_valid: Callable[[Any], bool]) -> bool:
    return isinstance(value, list) and all(is_valid(item) for item in value)


def from_text(key: Key, text: str) -> Any:
    """Parse a value from the environment. Raises ValueError if the daemon can't read it."""
    value: Any = text
    if key.type == "bool":
        if text not in _TRUE + _FALSE:
            raise ValueError
        value = text in _TRUE
    elif key.type in _MAXIMUM:
        if not re.fullmatch(r"[+-]?[0-9]+", text):
            raise ValueError
        value = int(text)
    elif key.type == "texts":
        value = [item.strip() for item in text.split(",")]
    if not fits(key, value):
        raise ValueError
    return value


def environment_text(value: Any) -> str:
    """Return the text that the module `daemon` puts into the process's environment."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def hint(key: Key, value: Any) -> str:
    """Return a sentence about the likely mistake, or an empty text."""
    if isinstance(value, str):
        if key.type == "size" and value.isdigit():
            return "Write a number of bytes without quotes."
        number = re.fullmatch(r"-?[0-9]+(\.[0-9]+)?", value)
        if (key.type in _MAXIMUM or key.type == "float") and number or key.type == "bool" and value.lower() in ("true", "false"):
            return "Remove the quotes."
        choices = {choice.lower(): choice for choice in key.choices}
        for nearest in difflib.get_close_matches(value.lower(), choices, 1):
            return "Write %s." % choices[nearest]
        if key.type == "texts":
            return "Write a list."
    elif key.type in _TEXTS and isinstance(value, (int, float)):
        return "Write a text with a unit, such as 30s." if key.type == "duration" else "Put it into quotes."
    return ""


def shown(key: Key, value: Any) -> str:
    """Return the value for a message. Secrets are left out."""
    if key.secret:
        return "a secret (not shown)"
    if isinstance(value, dict):
        return "a table"
    if isinstance(value, bool):
        return str(value).lower()
    text = masked(repr(value))
    return text if len(text) <= _LONGEST else text[:_LONGEST] + "..."


def masked(text: str) -> str:
    """Remove user and password from URLs in the text."""
    return without_logins(text)
