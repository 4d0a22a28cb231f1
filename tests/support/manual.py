"""The code blocks of the README and the docs."""

from __future__ import annotations

import pathlib
import re
import textwrap
from dataclasses import dataclass

from tests.support.playbook import ROOT

PAGES = (ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted((ROOT / "docs").glob("*.md")))
# The line before a block, its language and its content.
_BLOCK = re.compile(r"^(?:(.+)\n)?\n *```(\w+)\n((?:.*\n)*?) *```\n", re.MULTILINE)
# A line such as "`inventory/hosts.yml`:" names the file that the block shows.
_FILE = re.compile(r"`([\w/.]+\.(?:yml|cfg))`[^`]*:$")
_ADDRESS = re.compile(r"192\.0\.2\.\d+")


@dataclass(frozen=True)
class Block:
    page: str
    line: int
    language: str
    text: str
    file: str

    def __str__(self) -> str:
        return "%s:%d" % (self.page, self.line)

    def at(self, address: str) -> str:
        """Return the text with this address for all hosts."""
        return _ADDRESS.sub(address, self.text)


def blocks(language: str = "") -> list[Block]:
    return [block for page in PAGES for block in _blocks_of(page) if language in ("", block.language)]


def _blocks_of(page: pathlib.Path) -> list[Block]:
    text = page.read_text(encoding="utf-8")
    matches = list(_BLOCK.finditer(text))
    assert 2 * len(matches) == text.count("```"), "%s has a block without a language, or without an empty line before it" % page.name
    return [
        Block(page.name, text.count("\n", 0, match.start(2)) + 1, match[2], textwrap.dedent(match[3]), file[1] if (file := _FILE.search(match[1] or "")) else "")
        for match in matches
    ]
