"""Trees generated from the schemas: a valid tree survives a TOML round trip, and a single mistake is refused."""

from __future__ import annotations

import copy
from collections.abc import Iterator
from typing import Any

import pytest
import tomllib
from ansible_collections.horaedb.cluster.plugins.filter.cluster import to_toml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import rules, values
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.check import UNKNOWN, UNUSED, UNWISE, VALUE, SettingProblem
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import Key, Node, Table, load
from hypothesis import given
from hypothesis import strategies as st

DAEMONS = ("horaedb", "horaemeta")
FEATURES = ("wal-rocksdb",)
# Fixed values for keys that the cross-key rules would otherwise refuse. These rules have their own test cases.
FIXED: dict[str, Any] = {
    "enable": False,
    "shard_lock_lease_check_interval": "200ms",
    "etcd-ca-cert-path": "",
    "etcd-key-path": "",
    "etcd-cert-path": "",
}

texts = st.text(alphabet="ab.-_ '\"\\\n\t#=[]{}é\u2028\U0001f600", max_size=8)
nonblank_texts = texts.filter(lambda text: bool(text.strip()))
durations = st.sampled_from(["0s", "200ms", "3s", "1h30m", "1d2h3m4s5ms", "90m"])
ports = st.integers(1, 65535)
urls = ports.map(lambda port: "http://db.example.com:%d" % port)


def value_of(key: Key) -> st.SearchStrategy[Any]:
    if key.name in FIXED:
        return st.just(FIXED[key.name])
    low = 0 if key.min is None else int(key.min)
    kinds: dict[str, st.SearchStrategy[Any]] = {
        "text": nonblank_texts if key.filled else texts,
        "bool": st.booleans(),
        "uint": st.integers(low, int(min(key.max or 2**63 - 1, 2**63 - 1))),
        "int": st.integers(low, 2**63 - 1),
        "u32": st.integers(low, 2**32 - 1),
        "port": ports,
        "float": st.floats(low, key.max or 1e9),
        "duration": durations,
        "size": st.sampled_from([0, 1, 4096, "64MiB", "1K", "2GB", "3T"]),
        "choice": st.sampled_from(key.choices or ("",)),
        "texts": st.lists(nonblank_texts, min_size=1, max_size=3),
        "u32s": st.lists(st.integers(0, 9), max_size=3),
        "ipv4": st.sampled_from(["0.0.0.0", "192.0.2.1"]),
        "address": st.sampled_from(["192.0.2.1", "db-1.example.com"]),
        "meta_url": urls,
        "urls": st.lists(urls, min_size=1, max_size=2).map(",".join),
        "trace_filter": st.sampled_from(["warn", "DEBUG", "info,horaedb=debug"]),
        "root_path": texts.map(lambda text: "/" + text),
    }
    return kinds[key.type]


def tree_of(table: Table) -> st.SearchStrategy[dict[str, Any]]:
    if table.variants:
        return st.sampled_from(sorted(table.variants)).flatmap(
            lambda kind: tree_of(table.variants[kind]).map(lambda tree: {table.variant: kind, **tree})
        )
    needed = {name: node_of(node) for name, node in table.keys.items() if node.required or table.complete}
    return st.fixed_dictionaries(needed, optional={name: node_of(node) for name, node in table.keys.items() if name not in needed})


def node_of(node: Node) -> st.SearchStrategy[Any]:
    if isinstance(node, Key):
        return value_of(node)
    return st.lists(tree_of(Table(node.name, node.keys)), max_size=2) if node.array else tree_of(node)


trees = st.sampled_from(DAEMONS).flatmap(lambda daemon: tree_of(load(daemon, "2.1.0").root).map(lambda tree: (daemon, tree)))


def errors_of(daemon: str, tree: dict[str, Any]) -> list[SettingProblem]:
    problems = rules.problems(load(daemon, "2.1.0"), tree, features=FEATURES)
    return [problem for problem in problems if problem.kind not in (UNUSED, UNWISE)]


def walk(table: Table, tree: dict[str, Any], path: tuple[Any, ...] = ()) -> Iterator[tuple[tuple[Any, ...], Table | Key]]:
    """Yield every key, and every table whose keys are all known, with its path in this tree."""
    if not table.open:
        yield path, table
    keys = {**table.keys, **(table.variants[tree[table.variant]].keys if table.variants else {})}
    for name, value in tree.items():
        node = keys.get(name)
        if isinstance(node, Key):
            yield (*path, name), node
        elif isinstance(node, Table) and node.array:
            for index, entry in enumerate(value):
                yield from walk(Table(name, node.keys), entry, (*path, name, index))
        elif isinstance(node, Table):
            yield from walk(node, value, (*path, name))


def with_value(tree: dict[str, Any], path: tuple[Any, ...], value: Any) -> dict[str, Any]:
    """Return a copy of the tree with this value at the path. None removes the key."""
    changed = copy.deepcopy(tree)
    inner: Any = changed
    for step in path[:-1]:
        inner = inner[step]
    if value is None:
        del inner[path[-1]]
    else:
        inner[path[-1]] = value
    return changed


@given(trees)
def test_a_valid_tree_is_accepted_and_survives_a_toml_round_trip(daemon_and_tree: tuple[str, dict[str, Any]]) -> None:
    daemon, tree = daemon_and_tree
    assert errors_of(daemon, tree) == []
    assert tomllib.loads(to_toml(tree)) == tree


@given(trees, st.data(), st.sampled_from(["zzz", "Type", "key-secret", "data_dirr", "", "a.b", " "]))
def test_one_unknown_key_anywhere_is_refused(daemon_and_tree: tuple[str, dict[str, Any]], data: st.DataObject, name: str) -> None:
    daemon, tree = daemon_and_tree
    tables = [path for path, node in walk(load(daemon, "2.1.0").root, tree) if isinstance(node, Table)]
    path = (*data.draw(st.sampled_from(tables)), name)
    [problem] = errors_of(daemon, with_value(tree, path, "canary"))
    assert (problem.path, problem.kind) == (path, UNKNOWN)
    assert "canary" not in problem.what + problem.remedy


@given(trees, st.data())
def test_one_value_of_another_type_is_refused(daemon_and_tree: tuple[str, dict[str, Any]], data: st.DataObject) -> None:
    daemon, tree = daemon_and_tree
    keys = [(path, node) for path, node in walk(load(daemon, "2.1.0").root, tree) if isinstance(node, Key)]
    if not keys:
        return
    path, key = data.draw(st.sampled_from(keys))
    wrong = data.draw(
        st.sampled_from([value for value in (-1.5, {"a": "canary"}, [[]], True, "no such thing") if not values.fits(key, value)])
    )
    problems = errors_of(daemon, with_value(tree, path, wrong))
    assert [(problem.path, problem.kind) for problem in problems if problem.path == path] == [(path, VALUE)]
    assert "canary" not in str(problems)


@pytest.mark.parametrize("kinds", [("S3", "Kafka", "WithMeta"), ("Aliyun", "Obkv", "NoMeta"), ("Local", "RocksDB", "WithMeta")], ids=str)
def test_every_missing_required_key_is_reported(kinds: tuple[str, ...]) -> None:
    """Removes each required key in turn from a minimal valid tree."""
    root = load("horaedb", "2.1.0").root
    tree = minimal_tree(root, kinds)
    assert errors_of("horaedb", tree) == []
    required = [path for path, node in walk(root, tree) if isinstance(node, Key) and node.required]
    assert len(required) >= 5
    for path in required:
        assert [problem.path for problem in errors_of("horaedb", with_value(tree, path, None))] == [path]


MINIMAL_VALUES = {
    "meta_url": "http://db.example.com:1",
    "texts": ["a"],
    "bool": True,
    "duration": "1s",
    "size": 1,
    "uint": 1,
    "u32": 1,
    "port": 1,
    "text": "a",
}


def minimal_tree(table: Table, kinds: tuple[str, ...]) -> dict[str, Any]:
    """Return a tree that has every table, but only the required keys."""
    tree: dict[str, Any] = {}
    keys = dict(table.keys)
    if table.variants:
        kind = [name for name in kinds if name in table.variants][-1]
        keys, tree = dict(table.variants[kind].keys), {table.variant: kind}
    for name, node in keys.items():
        if isinstance(node, Table) and not node.array:
            tree[name] = minimal_tree(node, kinds)
        elif isinstance(node, Key) and (node.required or table.complete):
            tree[name] = MINIMAL_VALUES.get(node.type) or node.choices[0]
    return tree
