# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Mask secrets in diffs, messages and log excerpts."""

from __future__ import annotations

import json
import re
from typing import Any, Iterator, Mapping, Sequence, Set

MASK = "********"

# A value is a TOML string of any kind, possibly inside another string (a file quoted in an error), an array, or a bare word
# as in logs and environments. Rust's Debug output (key_secret: "...") uses the same quotes as TOML.
_VALUE = (
    r'\\"(?:\\\\\\"|[^"\\]|\\[^"])*\\"'
    r'|"""[\s\S]*?"""|\'\'\'[\s\S]*?\'\'\''
    r'|"(?:[^"\\\n]|\\.)*"|\'[^\'\n]*\''
    r"|\[[^\]]*\]"
    r'|[^\s,;}\])"\']+'
)
# HoraeDB logs the header `authorization` of each query.
_KEY = r"[\w.-]*(?:key_id|key_secret|secret|password|passwd|token|credential|authorization)[\w.-]*"
_KEYED = re.compile(r"""(%s\\?["']?\s*[:=]\s*(?:Some\()?)(%s)""" % (_KEY, _VALUE), re.IGNORECASE)
_SECRET_KEY = re.compile(_KEY, re.IGNORECASE)
# A password may contain an @, so only the last one ends it.
_LOGIN = re.compile(r"//[^/\s]*@")
_RUST = {'"': '\\"', "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t", "\0": "\\0"}

# Shorter texts occur inside ordinary words, so masking them would make messages unreadable.
_SHORTEST = 4


class Redactor:
    """Mask the values of keys with secret-looking names, logins in URLs, and all given secrets."""

    def __init__(self, secrets: Sequence[str] = ()) -> None:
        spellings: Set[str] = set()
        for secret in secrets:
            if len(secret) >= _SHORTEST:
                # Configurations and logs contain the secret in escaped form, and errors that quote a file contain it escaped twice.
                escaped = {json.dumps(secret)[1:-1], json.dumps(secret, ensure_ascii=False)[1:-1], _rust_escape(secret)}
                spellings.update({secret}, escaped, (json.dumps(text, ensure_ascii=False)[1:-1] for text in escaped))
        self._secrets = sorted(spellings, key=len, reverse=True)

    def mask(self, text: str) -> str:
        for secret in self._secrets:
            text = text.replace(secret, MASK)
        return without_logins(_KEYED.sub(_masked, text))

    def mask_tree(self, tree: Any) -> Any:
        """Mask all texts in a tree of JSON types."""
        if isinstance(tree, Mapping):
            return {key: MASK if _SECRET_KEY.fullmatch(str(key)) and value else self.mask_tree(value) for key, value in tree.items()}
        if isinstance(tree, (list, tuple)):
            return [self.mask_tree(item) for item in tree]
        return self.mask(tree) if isinstance(tree, str) else tree


def without_logins(text: str) -> str:
    """Mask the user and password in URLs, for example in a proxy's."""
    return _LOGIN.sub("//%s@" % MASK, text)


def secrets_in(tree: Any, is_secret: bool = False) -> Iterator[str]:
    """Yield the texts under keys with secret-looking names, at any depth."""
    if isinstance(tree, Mapping):
        for key, value in tree.items():
            yield from secrets_in(value, is_secret or bool(_SECRET_KEY.fullmatch(str(key))))
    elif isinstance(tree, (list, tuple)):
        for item in tree:
            yield from secrets_in(item, is_secret)
    elif is_secret and isinstance(tree, str):
        yield tree


def _rust_escape(secret: str) -> str:
    """Escape the text as in Rust's Debug output. Only control characters differ from JSON."""
    return "".join(_RUST.get(char) or ("\\u{%x}" % ord(char) if ord(char) < 32 or ord(char) == 127 else char) for char in secret)


def _masked(match: re.Match[str]) -> str:
    # Keep the quotes, so that a masked TOML file is still valid.
    quote = match.group(2)[0] if match.group(2)[0] in "\"'" else ""
    return match.group(1) + quote + MASK + quote
