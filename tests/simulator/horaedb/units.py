"""Durations and sizes in the syntax of config.toml and table options."""

from __future__ import annotations

import re

DURATION = re.compile(r"(?=.)(\d+d)?(\d+h)?(\d+m(?!s))?(\d+s)?(\d+ms)?")
SIZE = re.compile(r"(\d+)(?:B|([KMGTP])(?:i?B)?)?")
_MILLISECONDS = {"d": 86400000, "h": 3600000, "m": 60000, "s": 1000, "ms": 1}


def to_milliseconds(duration: str) -> int:
    return sum(int(number) * _MILLISECONDS[unit] for number, unit in re.findall(r"(\d+)(ms|[dhms])", duration))


def seconds(duration: str) -> float:
    return to_milliseconds(duration) / 1000


def size(text: str) -> int:
    """Return the size in bytes. Raises ValueError."""
    match = SIZE.fullmatch(text)
    if not match:
        raise ValueError("not a size: %s" % text)
    return int(match.group(1)) << (10 * (" KMGTP".index(match.group(2)) if match.group(2) else 0))
