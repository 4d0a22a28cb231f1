"""Merging configuration trees, and building a tree from dotted paths."""

from __future__ import annotations

import copy
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.tree import from_paths, merge
from hypothesis import given
from hypothesis import strategies as st

scalars = st.one_of(st.booleans(), st.integers(), st.floats(allow_nan=False), st.text(max_size=12))
trees = st.dictionaries(
    st.sampled_from("abcd"), st.recursive(scalars, lambda inner: st.dictionaries(st.sampled_from("abcd"), inner, max_size=3)), max_size=4
)
override_trees = st.dictionaries(
    st.sampled_from("abcd"),
    st.recursive(st.none() | scalars, lambda inner: st.dictionaries(st.sampled_from("abcd"), inner, min_size=1, max_size=3)),
    max_size=4,
)


def leaves(tree: Any, path: tuple[str, ...] = ()) -> dict[tuple[str, ...], Any]:
    if not isinstance(tree, dict):
        return {path: tree}
    return {key: value for name, subtree in tree.items() for key, value in leaves(subtree, (*path, name)).items()}


@given(trees, override_trees)
def test_merge_overrides_values_removes_none_and_keeps_the_rest(base: dict[str, Any], overrides: dict[str, Any]) -> None:
    before = copy.deepcopy((base, overrides))
    merged = merge(base, overrides)
    assert (base, overrides) == before
    for path, value in leaves(overrides).items():
        if value is None:
            assert path not in leaves(merged)
        else:
            assert leaves(merged)[path] == value
    touched = list(leaves(overrides))
    for path, value in leaves(base).items():
        if not any(path[: len(other)] == other[: len(path)] for other in touched):
            assert leaves(merged)[path] == value
    assert merge(merged, overrides) == merged


@given(trees)
def test_merging_with_an_empty_or_identical_tree_changes_nothing(base: dict[str, Any]) -> None:
    assert merge(base, None) == merge(base, {}) == merge({}, base) == merge(base, base) == base


def test_from_paths_builds_nested_tables_in_the_given_order() -> None:
    tree = from_paths({"b.y": 1, "a": {"m": 2}, "b.x.z": None, "b.x.w": 3, "a.n": 4, "c": None})
    assert tree == {"b": {"y": 1, "x": {"w": 3}}, "a": {"m": 2, "n": 4}}
    assert [list(tree), list(tree["b"])] == [["b", "a"], ["y", "x"]]
