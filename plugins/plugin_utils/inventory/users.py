# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeDB's users: the variable horaedb_users, and the file that HoraeDB reads at its start. Each line of the file is `name,password`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def passwords(users: Any) -> dict[Any, Any]:
    """Return the password of each user in horaedb_users. A user's value is the password, or a dictionary that contains it."""
    if not isinstance(users, Mapping):
        return {}
    return {name: value.get("password") if isinstance(value, Mapping) else value for name, value in users.items()}


def file_text(users: Any) -> str:
    return "".join("%s,%s\n" % pair for pair in sorted(passwords(users).items()))


def parse_file(content: bytes) -> dict[str, str]:
    """Return the passwords in a file. Raises ValueError, without the content, if HoraeDB wouldn't start with it or would refuse every client."""
    try:
        lines = [line.removesuffix("\r") for line in content.decode().removesuffix("\n").split("\n")]
    except UnicodeDecodeError:
        raise ValueError("it isn't UTF-8") from None
    for number, line in enumerate(lines, 1):
        if "," not in line:
            raise ValueError("line %d isn't `name,password`" % number)
    return dict(line.split(",", 1) for line in lines)
