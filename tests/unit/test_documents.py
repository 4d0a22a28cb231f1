"""The files, headings, make targets and lab commands in the documents exist, and CONTRIBUTING.md shows the current layers."""

from __future__ import annotations

import functools
import pathlib
import re
from collections.abc import Iterator, Mapping
from urllib.parse import unquote

import pytest

from lab.__main__ import _parser
from tests.unit.test_layers import LAYERS

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCUMENTS = (
    *(ROOT / name for name in ("README.md", "CONTRIBUTING.md", "SECURITY.md", "molecule/README.md", "tests/simulator/README.md")),
    *sorted((ROOT / "docs").glob("*.md")),
    *sorted((ROOT / "roles").glob("*/README.md")),
)
# Every repository path begins with one of these. The list is fixed, so that a path into a deleted folder is still checked.
FOLDERS = (
    *("LICENSES", "bench", "changelogs", "docs", "extensions", "inventories", "lab", "meta", "molecule", "playbooks", "plugins", "roles", "tests"),
    *("generators", ".github", ".ci", ".collections", ".config"),
)
FILES = re.compile(r"[A-Z][A-Z_]+\.(?:md|rst)|(?:galaxy|site)\.yml|ansible\.cfg|pyproject\.toml|requirements[\w-]*\.txt|Makefile|LICENSE")
CREATED_BY_READER = ("inventories/mine", "inventories/lab/hosts.yml", "changelogs/fragments")
NOT_OURS = ("build", "artifacts", "collections")

FENCED = re.compile(r"^```.*?^```", re.MULTILINE | re.DOTALL)
SPAN = re.compile(r"`([^`\n]+)`")
LINK = re.compile(r"\]\(([^()\s]+)\)")
HEADING = re.compile(r"^#+ +(.+?)\s*$", re.MULTILINE)
PATH = re.compile(r"[\w.<>*/-]+(?:::\w+)?")
BARE = re.compile(r"\w+\.(?:py|yml|j2)")
FILE = re.compile(r"[\w./-]+\.(?:py|yml|md|j2|json|toml|rst)(?:::\w+)?")
PLACEHOLDER = re.compile(r"<[\w-]+>")
MAKE = re.compile(r"\bmake ([a-z-]+)(?= *(?:`|$|  | [A-Z]+=))", re.MULTILINE)
LAB = re.compile(r"python3 -m lab (\S+)")


def code(text: str) -> Iterator[str]:
    """Yield the text in backticks, and the lines of code blocks. Indented blocks lose their comments."""
    for block in FENCED.findall(text):
        yield from block.splitlines()[1:-1]
    text = FENCED.sub("", text)
    yield from SPAN.findall(text)
    yield from (line.split("  #")[0] for line in text.splitlines() if line.startswith("    ") and line.strip())


def named_paths(text: str) -> Iterator[str]:
    """Yield the repository paths in a document: everything in code that looks like a path, and files with a folder in prose."""
    for piece in code(text):
        for path in map(strip_punctuation, piece.split()):
            if PATH.fullmatch(path) and (is_repository_path(path) or FILES.fullmatch(path)) and not path.startswith(CREATED_BY_READER):
                yield path
    for path in map(strip_punctuation, LINK.sub("]", SPAN.sub("", text)).split()):
        if FILE.fullmatch(path) and is_repository_path(path) and not path.startswith(CREATED_BY_READER):
            yield path


def missing(text: str) -> list[str]:
    bare_names = [name for name in SPAN.findall(FENCED.sub("", text)) if BARE.fullmatch(name) and name not in file_names()]
    return [path for path in dict.fromkeys(named_paths(text)) if not exists(path)] + bare_names


@functools.cache
def file_names() -> frozenset[str]:
    """Return the names of all files in FOLDERS and in the root. A sentence may name a file without its folder."""
    return frozenset(path.name for folder in FOLDERS if folder != ".collections" for path in (ROOT / folder).rglob("*.*")) | {
        path.name for path in ROOT.iterdir()
    }


def strip_punctuation(word: str) -> str:
    return word.rstrip(",.;:)").lstrip("(")


def is_repository_path(path: str) -> bool:
    return "/" in path and path.split("/")[0] in FOLDERS


def exists(path: str) -> bool:
    """Check that a path exists. <Placeholders> and stars need at least one match; a name after :: must occur in the file."""
    name, _, inside = path.partition("::")
    matches = list(ROOT.glob(PLACEHOLDER.sub("*", name.rstrip("/"))))
    return bool(matches) and (not inside or any(re.search(r"\b%s\b" % inside, file.read_text(encoding="utf-8")) for file in matches if file.is_file()))


def anchors(text: str) -> set[str]:
    """Return the anchors that repository hosts generate from the headings."""
    names: set[str] = set()
    for heading in HEADING.findall(FENCED.sub("", text)):
        plain = LINK.sub("", heading.replace("`", "").replace("[", "")).lower()
        base = name = re.sub(r"[^\w -]", "", plain).replace(" ", "-")
        number = 0
        while name in names:
            number += 1
            name = "%s-%d" % (base, number)
        names.add(name)
    return names


def broken_links(document: pathlib.Path) -> Iterator[str]:
    for link in LINK.findall(FENCED.sub("", document.read_text(encoding="utf-8"))):
        target, _, anchor = unquote(link).partition("#")
        if re.match(r"[a-z]+:", target):
            continue
        path = document.parent / target if target else document
        if not path.exists() or anchor and anchor not in anchors(path.read_text(encoding="utf-8")):
            yield link


def diagram_lines(text: str) -> Mapping[str, int]:
    """Map each package in the diagram of CONTRIBUTING.md to its line. Imported packages are on later lines."""
    line_numbers: dict[str, int] = {}
    kind = ""
    for number, line in enumerate(text.split("## The layers")[1].split("\n\n    ")[1].split("\n\n")[0].splitlines()):
        half = re.search(r"plugins/(module_utils|plugin_utils)", line)
        kind = half[1] if half else kind
        if kind and not half:
            for name in line.split():
                assert "%s.%s" % (kind, name) not in line_numbers, "%s.%s is drawn twice" % (kind, name)
                line_numbers["%s.%s" % (kind, name)] = number
    return line_numbers


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda path: str(path.relative_to(ROOT)))
def test_files_named_in_a_document_exist(document: pathlib.Path) -> None:
    assert missing(document.read_text(encoding="utf-8")) == []


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda path: str(path.relative_to(ROOT)))
def test_links_in_a_document_are_valid(document: pathlib.Path) -> None:
    assert list(broken_links(document)) == []


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda path: str(path.relative_to(ROOT)))
def test_make_targets_and_lab_commands_in_a_document_exist(document: pathlib.Path) -> None:
    text = "\n".join(code(document.read_text(encoding="utf-8")))
    targets = set(re.search(r"^\.PHONY: (.+)$", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE)[1].split())  # type: ignore[index]
    commands = {name for action in _parser()._actions for name in getattr(action, "choices", None) or ()}
    assert set(MAKE.findall(text)) - targets == set()
    assert {name for name in LAB.findall(text) if name.islower()} - commands == set()


def test_every_top_level_folder_is_listed() -> None:
    """Paths into an unlisted folder would not be checked in any document."""
    folders = {path.name for path in ROOT.iterdir() if path.is_dir() and path.name[0] not in "._"}
    assert folders - {*FOLDERS, *NOT_OURS} == set()


def test_the_layer_diagram_in_contributing_matches_the_layers() -> None:
    text = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8")
    lines = diagram_lines(text)
    assert set(lines) == set(LAYERS)
    rows = {name: ("| `plugins/%s` |" % name.replace(".", "/"), "| `plugins/%s.py` |" % name.replace(".", "/")) for name in LAYERS}
    assert [name for name, row in rows.items() if not any(words in text for words in row)] == []
    assert sorted(LAYERS, key=LAYERS.get) == sorted(LAYERS, key=lambda name: -lines[name])


@pytest.mark.parametrize(
    ("text", "gone"),
    [
        ("see `plugins/modules/daemon.py`", []),
        ("see `plugins/modules/gone.py`", ["plugins/modules/gone.py"]),
        ("its `converge.yml`, and `gone.yml`", ["gone.yml"]),
        ("see `tests/unit/test_<name>.py` and `molecule/*/molecule.yml`", []),
        ("see `tests/unit/gone_<name>.py`", ["tests/unit/gone_<name>.py"]),
        ("run\n\n    python3 -m lab tool pytest tests/unit/gone.py    # a comment", ["tests/unit/gone.py"]),
        ("run\n\n```\nansible-playbook playbooks/gone.yml\n```\n", ["playbooks/gone.yml"]),
        ("the tests (tests/unit/gone.py, tests/unit/conftest.py).", ["tests/unit/gone.py"]),
        ("`tests/unit/test_layers.py::problems`", []),
        ("`tests/unit/test_layers.py::test_gone`", ["tests/unit/test_layers.py::test_gone"]),
        ("`GONE.md`, `SECURITY.md`, `/opt/horaedb/current`, `inventories/mine/hosts.yml`, `application/json`", ["GONE.md"]),
    ],
)
def test_a_missing_path_is_detected(text: str, gone: list[str]) -> None:
    assert missing(text) == gone


@pytest.mark.parametrize(
    ("link", "broken"),
    [("a.md", False), ("b.md", True), ("#two-words-1", False), ("a.md#two-words", False), ("#three", True), ("https://example.com/b.md", False)],
)
def test_a_broken_link_is_detected(link: str, broken: bool, tmp_path: pathlib.Path) -> None:
    document = tmp_path / "a.md"
    document.write_text("# Two `words`\n\n## Two words\n\n[here](%s)\n" % link, encoding="utf-8")
    assert list(broken_links(document)) == ([link] if broken else [])
