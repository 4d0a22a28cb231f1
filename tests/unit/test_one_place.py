"""Each API's URL paths, file locks and atomic writes have one source file."""

from __future__ import annotations

import ast
import pathlib
import re
from collections.abc import Iterator

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLUGINS = ROOT / "plugins"

PATHS = {
    "module_utils/api/etcd.py": re.compile(r"(^|\}|%s)/v3/"),
    "module_utils/api/horaemeta.py": re.compile(r"(^|\}|%s)/(api/v1|debug/(leader|diagnose|clusters|pprof))"),
    "module_utils/api/horaedb.py": re.compile(r"(^|\}|%s)/(sql|debug/(shards|flush_memtable|config|stats))"),
    "module_utils/api/simulator.py": re.compile(r"(^|\}|%s)/debug/simulator"),
}

CALLS = {"flock": "module_utils/common/file_lock.py", "fsync": "module_utils/common/atomic_write.py", "mkstemp": "module_utils/common/atomic_write.py"}


def paths(source: str) -> Iterator[tuple[str, str]]:
    """Yield each URL path in the strings of `source`, with the file that it belongs to. Sentences are skipped."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and " " not in node.value.strip():
            yield from ((home, node.value) for home, pattern in PATHS.items() if pattern.search(node.value))


def test_url_paths_appear_only_in_the_file_of_their_api() -> None:
    misplaced = [
        "%s: %s belongs in %s" % (path.relative_to(ROOT), text, home)
        for path in sorted([*PLUGINS.rglob("*.py"), *ROOT.glob("roles/*/files/*.py")])
        for home, text in paths(path.read_text(encoding="utf-8"))
        if path != PLUGINS / home
    ]
    assert misplaced == []


@pytest.mark.parametrize(
    ("line", "home"),
    [
        ('ask(member.api + "/api/v1/clusters")', "horaemeta"),
        ('ask("%s/debug/diagnose/%s/shards" % (api, name))', "horaemeta"),
        ('ask(f"{base}/v3/kv/range")', "etcd"),
        ('ask(node.http + "/sql")', "horaedb"),
    ],
)
def test_a_url_path_is_detected_and_assigned_to_its_api(line: str, home: str) -> None:
    assert [api_file for api_file, _text in paths(line)] == ["module_utils/api/%s.py" % home]


def calls(source: str) -> Iterator[tuple[str, str]]:
    """Yield each call that is restricted to one file, with that file."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call):
            name = getattr(node.func, "attr", getattr(node.func, "id", ""))
            if name in CALLS:
                yield CALLS[name], name


def test_file_locks_and_atomic_writes_each_have_one_source_file() -> None:
    call_sites = {(str(path.relative_to(PLUGINS)), home, name) for path in PLUGINS.rglob("*.py") for home, name in calls(path.read_text(encoding="utf-8"))}
    assert {(home, home, name) for name, home in CALLS.items()} == call_sites
