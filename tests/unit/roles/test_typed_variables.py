"""`-e NAME=VALUE` passes every value as a string, so each expression must convert numbers, booleans and paths itself."""

from __future__ import annotations

import pathlib
from collections.abc import Iterator, Mapping
from typing import Any

import jinja2
import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.argument_specs import options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS
from jinja2 import nodes

ROOT = pathlib.Path(__file__).resolve().parents[3]
FILTERS = {"int": "int", "float": "float", "bool": "bool"}
# For paths on hosts. A path on the controller may need more than normpath.
ROLE_FILTERS = {**FILTERS, "path": "normpath"}
CONDITION_KEYS = ("when", "failed_when", "changed_when", "until", "that")
FILES = [
    path
    for folder in ("roles", "playbooks")
    for path in sorted((ROOT / folder).rglob("*"))
    if path.suffix == ".j2" or (path.suffix == ".yml" and path.parent.name not in ("meta", "defaults") and "files" not in path.relative_to(ROOT).parts)
]


def required_filters() -> dict[str, str]:
    """The filter that each variable needs."""
    roles = {name: ROLE_FILTERS.get(option["type"], "") for role in (*MEMBER_ROLES, *NODE_ROLES) for name, option in options(role).items()}
    return {**roles, **{name: FILTERS.get(option["type"], "") for name, option in INPUTS.items()}}


def templates(value: Any, bare: bool = False) -> Iterator[str]:
    if isinstance(value, Mapping):
        for key, item in value.items():
            yield from templates(item, key in CONDITION_KEYS)
    elif isinstance(value, list):
        for item in value:
            yield from templates(item, bare)
    elif isinstance(value, str):
        yield "{{ %s }}" % value if bare else value


def unconverted_variables(template: str, filters: Mapping[str, str]) -> Iterator[str]:
    """Variables that the template uses without their filter."""

    def walk(node: nodes.Node, applied_filters: Mapping[int, str]) -> Iterator[str]:
        if isinstance(node, nodes.Name) and filters.get(node.name) and applied_filters.get(id(node)) != filters[node.name]:
            yield node.name
        for child in node.iter_child_nodes():
            inner = dict(applied_filters)
            if isinstance(node, nodes.Filter) and child is node.node:
                # `default` passes the value on to the next filter.
                inner[id(child)] = applied_filters.get(id(node), "") if node.name == "default" else node.name
            elif isinstance(node, nodes.Test) and node.name == "defined" and isinstance(child, nodes.Name):
                inner[id(child)] = filters.get(child.name, "")
            yield from walk(child, inner)

    yield from walk(jinja2.Environment().parse(template), {})


@pytest.mark.parametrize("path", FILES, ids=lambda path: str(path.relative_to(ROOT)))
def test_every_number_boolean_and_path_is_converted(path: pathlib.Path) -> None:
    """Otherwise `horaedb_stop_timeout + 30` can fail for a host after other hosts were already restarted.
    Parsing also finds syntax errors, which would only appear in a run that evaluates the expression."""
    text = path.read_text(encoding="utf-8")
    sources = [text] if path.suffix == ".j2" else list(templates(yaml.safe_load(text)))
    assert sorted({name for template in sources for name in unconverted_variables(template, required_filters())}) == []


def test_the_files_and_their_nested_conditions_are_found() -> None:
    assert len(FILES) > 50
    assert list(templates([{"block": [{"when": ["a", "b"], "until": "c"}]}])) == ["{{ a }}", "{{ b }}", "{{ c }}"]


@pytest.mark.parametrize(
    ("template", "expected"),
    [
        ("{{ port + 1 }}", ["port"]),
        ("{{ port | int + 1 }}", []),
        ("{{ [port | default(3), 2] | max | int }}", ["port"]),
        ("{{ port | default(3) | int }}", []),
        ("{{ port is defined }}", []),
        ("{% if port %}x{% endif %}", ["port"]),
    ],
)
def test_an_expression_without_its_filter_is_detected(template: str, expected: list[str]) -> None:
    assert list(unconverted_variables(template, {"port": "int"})) == expected
